package sessionmesh.tomcat.internal.evolution;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;

/**
 * Finds elements that do not match the generic type of their field. A stream has no generic types,
 * so Java reads a {@code List<Integer>} into a {@code List<Long>} field without error.
 *
 * <p>It calls no application code, because such code might load a lazy collection.
 */
final class ElementTypeChecker {
  /**
   * Bounds the work: a few bytes of {@code Collections.nCopies} can have any number of elements.
   */
  private static final int ELEMENTS_MAX = 5_000_000;

  private static final Type ELEMENT = Iterable.class.getTypeParameters()[0];
  private static final Type KEY = Map.class.getTypeParameters()[0];
  private static final Type VALUE = Map.class.getTypeParameters()[1];

  private final Set<String> reasons = new LinkedHashSet<>();
  private final Map<ResolvedType, Set<Object>> seen = new HashMap<>();
  private final Map<ResolvedType, Map<Type, ResolvedType>> variablesByShape = new HashMap<>();
  private final Queue<Runnable> waiting = new ArrayDeque<>();

  /**
   * Whether the stream has a collection that application code iterates, and that may be lazy. If
   * so, wrappers such as unmodifiable lists are skipped, because they may contain that collection.
   */
  private final boolean mayWrapLazy;

  private int elementsLeft = ELEMENTS_MAX;

  private ElementTypeChecker(List<Object> objects) {
    mayWrapLazy = objects.stream().anyMatch(each -> isContainer(each) && !isIteratedByJdk(each));
  }

  /** Checks all objects of a stream, and returns one message for each distinct mismatch. */
  static Set<String> among(List<Object> objects) {
    ElementTypeChecker misfits = new ElementTypeChecker(objects);
    for (Object each : objects) {
      if (each == null || isJdk(each.getClass())) continue;
      misfits.enqueue(each, new ResolvedType(each.getClass()), null);
      while (!misfits.waiting.isEmpty()) misfits.waiting.remove().run();
    }
    return misfits.reasons;
  }

  private void check(Object value, ResolvedType shape, String place) {
    if (value == null) return;
    if (!shape.type.isInstance(value)) {
      reasons.add(
          place
              + " holds a "
              + value.getClass().getTypeName()
              + " where its type says "
              + shape.type.getTypeName());
    } else if (!shape.arguments.isEmpty()) {
      enqueue(value, shape, place);
    }
  }

  /**
   * Queues a value to be checked against a type, once for each pair.
   *
   * @param location describes the field that requires the type, or is null if the type is the
   *     object's own class
   */
  private void enqueue(Object value, ResolvedType shape, String place) {
    Set<Object> known =
        seen.computeIfAbsent(shape, key -> Collections.newSetFromMap(new IdentityHashMap<>()));
    if (known.add(value)) waiting.add(() -> lookInto(value, shape, place));
  }

  @SuppressWarnings("PMD.EmptyCatchBlock") // reason: only a proof may hide a value
  private void lookInto(Object value, ResolvedType shape, String place) {
    try {
      if (value instanceof Object[] && !shape.arguments.isEmpty()) {
        checkAll(Arrays.asList((Object[]) value), shape.arguments.get(0), place);
        return;
      }
      Map<Type, ResolvedType> variables =
          variablesByShape.computeIfAbsent(shape, ResolvedType::variables);
      if (canIterate(value))
        checkElements(value, variables, place == null ? shape.type.getName() : place);
      for (Class<?> each = shape.type; each != null && !isJdk(each); each = each.getSuperclass()) {
        for (Field field : each.getDeclaredFields()) checkField(value, field, variables, place);
      }
      Class<?> actual = value.getClass();
      if (actual != shape.type && !isJdk(actual) && !isContainer(value))
        check(value, shape.narrowedTo(actual), place);
    } catch (IllegalAccessException | RuntimeException | LinkageError error) {
      // Skip the value: its module is closed, or a generic type names a missing class.
    }
  }

  private void checkField(
      Object owner, Field field, Map<Type, ResolvedType> variables, String place)
      throws IllegalAccessException {
    boolean isStored = (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0;
    if (!isStored || field.getGenericType() instanceof Class) return;
    field.setAccessible(true);
    String own = "the field \"" + field.getName() + "\" of " + owner.getClass().getName();
    check(
        field.get(owner),
        ResolvedType.of(field.getGenericType(), variables),
        place == null ? own : place);
  }

  private void checkElements(Object container, Map<Type, ResolvedType> variables, String place) {
    if (container instanceof Collection) {
      checkAll((Collection<?>) container, ResolvedType.of(ELEMENT, variables), place);
      return;
    }
    for (Map.Entry<?, ?> each : ((Map<?, ?>) container).entrySet()) {
      check(each.getKey(), ResolvedType.of(KEY, variables), place);
      check(each.getValue(), ResolvedType.of(VALUE, variables), place);
    }
  }

  private void checkAll(Collection<?> elements, ResolvedType shape, String place) {
    for (Object each : elements) {
      if (elementsLeft == 0) return;
      elementsLeft--;
      check(each, shape, place);
    }
  }

  private boolean canIterate(Object value) {
    if (!isContainer(value) || !isIteratedByJdk(value)) return false;
    return !(mayWrapLazy && value.getClass().getEnclosingClass() == Collections.class);
  }

  private static boolean isContainer(Object value) {
    return value instanceof Collection || value instanceof Map;
  }

  /**
   * Whether iterating the container runs only JDK code. That includes a subclass of ArrayList that
   * keeps its iterator, but not one of AbstractList, whose iterator calls the subclass.
   */
  private static boolean isIteratedByJdk(Object container) {
    if (isJdk(container.getClass())) return true;
    try {
      String method = container instanceof Collection ? "iterator" : "entrySet";
      Class<?> declaring = container.getClass().getMethod(method).getDeclaringClass();
      return isJdk(declaring) && !Modifier.isAbstract(declaring.getModifiers());
    } catch (NoSuchMethodException | LinkageError error) {
      return false;
    }
  }

  private static boolean isJdk(Class<?> type) {
    return type.getName().startsWith("java.");
  }
}
