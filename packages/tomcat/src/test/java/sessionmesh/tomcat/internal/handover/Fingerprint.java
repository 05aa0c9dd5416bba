package sessionmesh.tomcat.internal.handover;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/** A 64-bit hash of all fields that an object reaches, so that the search can overlook none. */
final class Fingerprint {
  private static final ClassValue<Field[]> FIELDS =
      new ClassValue<>() {
        @Override
        protected Field[] computeValue(Class<?> type) {
          List<Field> fields = new ArrayList<>();
          for (Class<?> each = type; each != Object.class; each = each.getSuperclass())
            fields.addAll(List.of(each.getDeclaredFields()));
          fields.removeIf(field -> Modifier.isStatic(field.getModifiers()));
          fields.forEach(field -> field.setAccessible(true));
          return fields.toArray(Field[]::new);
        }
      };

  private final Map<Object, Integer> numbers = new IdentityHashMap<>();
  private long hash;

  private Fingerprint() {}

  static long of(Object root) {
    Fingerprint fingerprint = new Fingerprint();
    try {
      fingerprint.add(root);
    } catch (IllegalAccessException error) {
      throw new IllegalStateException(error);
    }
    return fingerprint.hash;
  }

  private void add(Object value) throws IllegalAccessException {
    if (value == null) mix(-1);
    else if (value instanceof Enum<?> constant) mix(constant.ordinal());
    else if (value instanceof String text) mix(text.hashCode());
    else if (value instanceof List<?> list) addAll(list);
    else addFields(value);
  }

  private void addAll(List<?> list) throws IllegalAccessException {
    mix(list.size());
    for (Object each : list) add(each);
  }

  private void addFields(Object value) throws IllegalAccessException {
    Integer number = numbers.putIfAbsent(value, numbers.size());
    mix(number == null ? -2 : number);
    if (number != null) return;
    for (Field field : FIELDS.get(value.getClass())) {
      if (field.getType() == boolean.class) mix(field.getBoolean(value) ? 1 : 0);
      else if (field.getType().isPrimitive()) mix(field.getLong(value));
      else add(field.get(value));
    }
  }

  private void mix(long value) {
    hash = (hash + value + 1) * 0x9E3779B97F4A7C15L;
    hash ^= hash >>> 29;
  }
}
