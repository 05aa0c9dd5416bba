package sessionmesh.tomcat.internal.keep;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.catalina.session.StandardSession;
import sessionmesh.tomcat.internal.value.AttributeCodec;

/** Recognizes the values of which a second copy does no harm. A survey sees no changes. */
final class Constants {
  private static final Pattern JDK_CONSTANT =
      Pattern.compile(
          "java\\.time\\..*|java\\.lang\\.Class|java\\.util\\.(Currency|Collections\\$Empty.*)");

  /** Their elements can still change. */
  private static final Pattern JDK_FIXED_COLLECTION =
      Pattern.compile("java\\.util\\.(ImmutableCollections\\$|Collections\\$Singleton).*");

  private static final ClassValue<Boolean> HAS_ONLY_CONSTANT_FIELDS =
      new ClassValue<Boolean>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          return hasOnlyConstantFields(type);
        }
      };

  /** The values that are an attribute of several sessions, and so belong to the application. */
  private final Set<Object> common = Collections.newSetFromMap(new IdentityHashMap<>());

  Constants(List<StandardSession> sessions) {
    Map<Object, StandardSession> owners = new IdentityHashMap<>();
    for (StandardSession session : sessions) {
      Map<String, Object> values = LiveSessionReader.attributesOf(session);
      if (values == null) continue;
      for (Object each : values.values()) {
        if (AttributeCodec.isImmutable(each)) continue;
        if (!session.equals(owners.computeIfAbsent(each, first -> session))) common.add(each);
      }
    }
  }

  boolean contains(Object value) {
    return common.contains(value) || cannotChange(value);
  }

  private static boolean cannotChange(Object value) {
    String name = value.getClass().getName();
    if (AttributeCodec.isImmutable(value) || JDK_CONSTANT.matcher(name).matches()) return true;
    if (!JDK_FIXED_COLLECTION.matcher(name).matches())
      return HAS_ONLY_CONSTANT_FIELDS.get(value.getClass());
    Iterable<?> elements =
        value instanceof Map ? ((Map<?, ?>) value).values() : (Iterable<?>) value;
    for (Object each : elements) {
      if (each != null && !cannotChange(each)) return false;
    }
    return true;
  }

  private static boolean hasOnlyConstantFields(Class<?> type) {
    if (type.isArray()) return false;
    try {
      for (Field each : type.getDeclaredFields()) {
        if (Modifier.isStatic(each.getModifiers())) continue;
        if (!Modifier.isFinal(each.getModifiers()) || !isConstantType(each.getType())) return false;
      }
    } catch (LinkageError missingClass) {
      return false;
    }
    return type.getSuperclass() == null || hasOnlyConstantFields(type.getSuperclass());
  }

  private static boolean isConstantType(Class<?> type) {
    return type.isPrimitive()
        || AttributeCodec.isImmutableType(type)
        || JDK_CONSTANT.matcher(type.getName()).matches();
  }
}
