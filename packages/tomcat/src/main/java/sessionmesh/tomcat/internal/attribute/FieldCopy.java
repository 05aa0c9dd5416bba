package sessionmesh.tomcat.internal.attribute;

import java.io.Externalizable;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import sessionmesh.tomcat.internal.container.Activation;
import sessionmesh.tomcat.internal.value.AttributeCodec;
import sessionmesh.tomcat.internal.value.Digest;

/**
 * The field values of a plain object: one that Java serializes field by field, and that refers only
 * to immutable values and other plain objects. If the values are the same, the object needs no
 * save. Comparing them runs no application code, and costs far less than an object stream for each
 * element of a collection (benchmark {@code collections}).
 */
final class FieldCopy {
  /** Also ends the walk through a cycle. */
  private static final int VALUES_MAX = 128;

  /** The fields that Java serializes, or null if the class is not plain. */
  private static final ClassValue<Field[]> FIELDS =
      new ClassValue<Field[]>() {
        @Override
        protected Field[] computeValue(Class<?> type) {
          try {
            return serializedFieldsOf(type);
          } catch (RuntimeException | LinkageError inaccessible) {
            return null;
          }
        }
      };

  /** The digest of the object's bytes while it had these values. Set before the copy is shared. */
  Digest digest;

  private final List<Object> values;

  private FieldCopy(List<Object> values) {
    this.values = values;
  }

  /** Returns null if the object is not plain. */
  static FieldCopy of(Object object) {
    List<Object> values = Activation.isActivationListener(object) ? null : valuesOf(object);
    return values == null ? null : new FieldCopy(values);
  }

  boolean matches(Object object) {
    List<Object> now = valuesOf(object);
    if (now == null || now.size() != values.size()) return false;
    for (int at = 0; at < now.size(); at++) {
      if (!LockGuard.isSame(values.get(at), now.get(at))) return false;
    }
    return true;
  }

  /** Returns the object and all that it refers to, breadth first, or null if one is not plain. */
  @SuppressWarnings("PMD.ReturnEmptyCollectionRatherThanNull") // reason: null means not plain
  private static List<Object> valuesOf(Object object) {
    List<Object> values = new ArrayList<>();
    values.add(object);
    try {
      for (int at = 0; at < values.size(); at++) {
        Object next = values.get(at);
        if (next == null || AttributeCodec.isImmutable(next)) continue;
        Field[] fields = FIELDS.get(next.getClass());
        if (fields == null || values.size() + fields.length > VALUES_MAX) return null;
        for (Field each : fields) values.add(each.get(next));
      }
      return values;
    } catch (IllegalAccessException error) {
      throw new AssertionError("The field was made accessible", error);
    }
  }

  @SuppressWarnings("PMD.ReturnEmptyCollectionRatherThanNull") // reason: null means not plain
  private static Field[] serializedFieldsOf(Class<?> type) {
    if (type.isArray() || !Serializable.class.isAssignableFrom(type)) return null;
    // A class that has a serialization method of its own counts as one that may lock.
    if (LockGuard.MAY_LOCK.get(type) || Externalizable.class.isAssignableFrom(type)) return null;
    List<Field> fields = new ArrayList<>();
    for (Class<?> part = type;
        Serializable.class.isAssignableFrom(part);
        part = part.getSuperclass()) {
      if (part.getClassLoader() == null || part.getName().startsWith("java.")) return null;
      for (Field each : part.getDeclaredFields()) {
        if ("serialPersistentFields".equals(each.getName())) return null;
        if ((each.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) != 0) continue;
        each.setAccessible(true);
        fields.add(each);
      }
    }
    return fields.toArray(new Field[0]);
  }
}
