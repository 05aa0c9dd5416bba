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

  private final Set<String> mismatches = new LinkedHashSet<>();
  private final Map<ResolvedType, Set<Object>> seen = new HashMap<>();
  private final Map<ResolvedType, Map<Type, ResolvedType>> variablesByType = new HashMap<>();
  private final Queue<Runnable> pendingChecks = new ArrayDeque<>();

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
  static Set<String> findMismatches(List<Object> objects) {
    ElementTypeChecker checker = new ElementTypeChecker(objects);
    for (Object each : objects) {
      if (each == null || isJdk(each.getClass())) continue;
      checker.enqueue(each, new ResolvedType(each.getClass()), null);
      while (!checker.pendingChecks.isEmpty()) checker.pendingChecks.remove().run();
    }
    return checker.mismatches;
  }

  private void check(Object value, ResolvedType expected, String location) {
    if (value == null) return;
    if (!expected.type.isInstance(value)) {
      mismatches.add(
          location
              + " holds a "
              + value.getClass().getTypeName()
              + " where its type says "
              + expected.type.getTypeName());
    } else if (!expected.arguments.isEmpty()) {
      enqueue(value, expected, location);
    }
  }

  /**
   * Queues a value to be checked against a type, once for each pair.
   *
   * @param location describes the field that requires the type, or is null if the type is the
   *     object's own class
   */
  private void enqueue(Object value, ResolvedType expected, String location) {
    Set<Object> known =
        seen.computeIfAbsent(expected, key -> Collections.newSetFromMap(new IdentityHashMap<>()));
    if (known.add(value)) pendingChecks.add(() -> checkContents(value, expected, location));
  }

  @SuppressWarnings("PMD.EmptyCatchBlock") // reason: only a proof may hide a value
  private void checkContents(Object value, ResolvedType expected, String location) {
    try {
      if (value instanceof Object[] && !expected.arguments.isEmpty()) {
        checkAll(Arrays.asList((Object[]) value), expected.arguments.get(0), location);
        return;
      }
      Map<Type, ResolvedType> variables =
          variablesByType.computeIfAbsent(expected, ResolvedType::variables);
      if (canIterate(value))
        checkElements(value, variables, location == null ? expected.type.getName() : location);
      for (Class<?> each = expected.type;
          each != null && !isJdk(each);
          each = each.getSuperclass()) {
        for (Field field : each.getDeclaredFields()) checkField(value, field, variables, location);
      }
      Class<?> actual = value.getClass();
      if (actual != expected.type && !isJdk(actual) && !isContainer(value))
        check(value, expected.narrowedTo(actual), location);
    } catch (IllegalAccessException | RuntimeException | LinkageError error) {
      // Skip the value: its module is closed, or a generic type names a missing class.
    }
  }

  private void checkField(
      Object owner, Field field, Map<Type, ResolvedType> variables, String location)
      throws IllegalAccessException {
    boolean isStored = (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0;
    if (!isStored || field.getGenericType() instanceof Class) return;
    field.setAccessible(true);
    String fieldLocation = "the field \"" + field.getName() + "\" of " + owner.getClass().getName();
    check(
        field.get(owner),
        ResolvedType.of(field.getGenericType(), variables),
        location == null ? fieldLocation : location);
  }

  private void checkElements(Object container, Map<Type, ResolvedType> variables, String location) {
    if (container instanceof Collection) {
      checkAll((Collection<?>) container, ResolvedType.of(ELEMENT, variables), location);
      return;
    }
    for (Map.Entry<?, ?> each : ((Map<?, ?>) container).entrySet()) {
      check(each.getKey(), ResolvedType.of(KEY, variables), location);
      check(each.getValue(), ResolvedType.of(VALUE, variables), location);
    }
  }

  private void checkAll(Collection<?> elements, ResolvedType expected, String location) {
    for (Object each : elements) {
      if (elementsLeft == 0) return;
      elementsLeft--;
      check(each, expected, location);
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
