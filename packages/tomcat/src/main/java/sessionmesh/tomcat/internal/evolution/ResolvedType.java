package sessionmesh.tomcat.internal.evolution;

import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/** A generic type whose type variables and wildcards are replaced by actual types. Immutable. */
final class ResolvedType {
  /**
   * Types that nest more deeply lose their arguments, because a recursive type can grow forever.
   */
  private static final int DEPTH_MAX = 8;

  final Class<?> type;

  /** The type arguments. Empty for a raw type. For a generic array, the element type. */
  final List<ResolvedType> arguments;

  private final int depth;

  ResolvedType(Class<?> type) {
    this(type, Collections.emptyList());
  }

  private ResolvedType(Class<?> type, List<ResolvedType> arguments) {
    int argumentDepth = 0;
    for (ResolvedType each : arguments) argumentDepth = Math.max(argumentDepth, each.depth);
    this.type = type;
    this.arguments = argumentDepth < DEPTH_MAX ? arguments : Collections.emptyList();
    depth = argumentDepth + 1;
  }

  static ResolvedType of(Type type, Map<Type, ResolvedType> variables) {
    if (type instanceof Class) return new ResolvedType((Class<?>) type);
    if (type instanceof WildcardType)
      return of(((WildcardType) type).getUpperBounds()[0], variables);
    if (type instanceof GenericArrayType) {
      ResolvedType element = of(((GenericArrayType) type).getGenericComponentType(), variables);
      return new ResolvedType(Object[].class, Collections.singletonList(element));
    }
    if (type instanceof TypeVariable) {
      if (variables.containsKey(type)) return variables.get(type);
      // Use the raw bound, because its arguments may name the variable itself: T extends Enum<T>.
      Type bound = ((TypeVariable<?>) type).getBounds()[0];
      return of(
          bound instanceof ParameterizedType ? ((ParameterizedType) bound).getRawType() : bound,
          variables);
    }
    ParameterizedType generic = (ParameterizedType) type;
    List<ResolvedType> arguments = new ArrayList<>();
    for (Type each : generic.getActualTypeArguments()) arguments.add(of(each, variables));
    return new ResolvedType((Class<?>) generic.getRawType(), arguments);
  }

  /**
   * Returns the type of a subclass, with the arguments that follow from this type. For example,
   * {@code Box<Long>} narrowed to {@code Crate<T> extends Box<T>} is {@code Crate<Long>}.
   */
  ResolvedType narrowedTo(Class<?> subclass) {
    List<ResolvedType> subclassArguments = new ArrayList<>();
    for (Type each : subclass.getTypeParameters())
      subclassArguments.add(of(each, Collections.emptyMap()));
    Map<Type, ResolvedType> inheritedVariables =
        new ResolvedType(subclass, subclassArguments).variables();
    Map<ResolvedType, ResolvedType> substitutions = new IdentityHashMap<>();
    Type[] parameters = type.getTypeParameters();
    for (int at = 0; at < arguments.size(); at++) {
      substitutions.put(inheritedVariables.get(parameters[at]), arguments.get(at));
    }
    subclassArguments.replaceAll(each -> substitutions.getOrDefault(each, each));
    return new ResolvedType(subclass, subclassArguments);
  }

  /** Maps the type variables of this class and of all its supertypes to their resolved types. */
  Map<Type, ResolvedType> variables() {
    Map<Type, ResolvedType> variables = new HashMap<>();
    bind(variables);
    return variables;
  }

  private void bind(Map<Type, ResolvedType> variables) {
    Type[] parameters = type.getTypeParameters();
    for (int at = 0; at < Math.min(parameters.length, arguments.size()); at++) {
      variables.put(parameters[at], arguments.get(at));
    }
    for (Type each : type.getGenericInterfaces()) of(each, variables).bind(variables);
    if (type.getSuperclass() != null) of(type.getGenericSuperclass(), variables).bind(variables);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ResolvedType
        && type == ((ResolvedType) other).type
        && arguments.equals(((ResolvedType) other).arguments);
  }

  @Override
  public int hashCode() {
    return 31 * type.hashCode() + arguments.hashCode();
  }
}
