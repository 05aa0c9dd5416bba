package sessionmesh.tomcat.internal.keep;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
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

  /** A value with deeper parts, or with a cycle, counts as changeable. */
  private static final int DEPTH_MAX = 4;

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
    return common.contains(value) || cannotChange(value, 0);
  }

  private static boolean cannotChange(Object value, int depth) {
    if (value == null || AttributeCodec.isImmutable(value)) return true;
    String name = value.getClass().getName();
    if (JDK_CONSTANT.matcher(name).matches()) return true;
    if (depth == DEPTH_MAX) return false;
    if (!JDK_FIXED_COLLECTION.matcher(name).matches()) return hasConstantFields(value, depth);
    Collection<?> parts =
        value instanceof Map ? ((Map<?, ?>) value).values() : (Collection<?>) value;
    return parts.stream().allMatch(each -> cannotChange(each, depth + 1));
  }

  private static boolean hasConstantFields(Object value, int depth) {
    if (value.getClass().isArray()) return false;
    try {
      for (Class<?> type = value.getClass(); type != null; type = type.getSuperclass()) {
        for (Field each : type.getDeclaredFields()) {
          if (Modifier.isStatic(each.getModifiers())) continue;
          // Reflective access to the JDK's own classes logs a warning.
          if (!Modifier.isFinal(each.getModifiers()) || type.getClassLoader() == null) return false;
          each.setAccessible(true);
          if (!cannotChange(each.get(value), depth + 1)) return false;
        }
      }
      return true;
    } catch (IllegalAccessException | RuntimeException | LinkageError unreadable) {
      return false;
    }
  }
}
