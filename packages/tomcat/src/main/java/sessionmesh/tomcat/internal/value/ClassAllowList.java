package sessionmesh.tomcat.internal.value;

import java.lang.reflect.Proxy;
import java.security.Principal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Decides which classes may be written to a session and read from one. Immutable. It allows the
 * JDK's value and collection classes, the classes that Tomcat itself stores, those named in the
 * option {@code allow}, and the web application's own if {@code allowWebappClasses} is on. A {@code
 * *} in {@code allow} adds no class here: it lets signed values bypass this list.
 *
 * <p>Every class in an attribute is checked, not only the outermost. Writing and reading use the
 * same rule, so that any server can read what another has written. An array is judged by its
 * element type.
 */
public final class ClassAllowList {
  private static final Set<String> JDK_PACKAGES =
      new HashSet<>(
          Arrays.asList(
              "java.math",
              "java.text",
              "java.time",
              "java.time.chrono",
              "java.time.zone",
              "java.util",
              "java.util.concurrent",
              "java.util.concurrent.atomic",
              "java.util.concurrent.locks"));

  private static final Set<String> JDK_CLASSES =
      new HashSet<>(
          Arrays.asList(
              "java.awt.Dimension",
              "java.awt.Point",
              "java.awt.Rectangle",
              "java.io.File",
              "java.io.Serializable",
              "java.lang.Boolean",
              "java.lang.Byte",
              "java.lang.Character",
              "java.lang.Cloneable",
              "java.lang.Comparable",
              "java.lang.Double",
              "java.lang.Enum",
              "java.lang.Float",
              "java.lang.Integer",
              "java.lang.Long",
              "java.lang.Number",
              "java.lang.Object",
              "java.lang.Short",
              "java.lang.StackTraceElement",
              "java.lang.String",
              "java.lang.String$CaseInsensitiveComparator",
              "java.lang.StringBuffer",
              "java.lang.StringBuilder",
              "java.lang.Throwable",
              "java.lang.reflect.Proxy",
              "java.net.URI",
              "java.sql.Date",
              "java.sql.Time",
              "java.sql.Timestamp",
              "javax.crypto.spec.SecretKeySpec",
              "javax.security.auth.x500.X500Principal",
              "sun.util.calendar.ZoneInfo"));

  private static final List<String> TOMCAT_CLASSES =
      Arrays.asList(
          "org.apache.catalina.filters.CsrfPreventionFilter",
          "org.apache.catalina.realm.GenericPrincipal",
          "org.apache.catalina.valves.CrawlerSessionManagerValve",
          "org.apache.tomcat.websocket.server.WsHttpSessionBindingListener");

  /** Excludes JMX, JNDI and RMI: their exceptions can run code or hold remote references. */
  private static final Pattern JDK_EXCEPTIONS =
      Pattern.compile(
          "(java\\.(io|lang|lang\\.reflect|net|nio\\.file|security|security\\.cert|sql|time\\.format)"
              + "|javax\\.(crypto|net\\.ssl|security\\.auth\\.login|servlet)|jakarta\\.servlet)"
              + "\\.\\w*(Exception|Error)");

  /** Whether {@code allow} has a {@code *}. */
  public final boolean hasWildcard;

  private final String[] allowedNames;
  private final boolean isWebappAllowed;
  private final boolean isForPrincipals;

  /**
   * Parses the option {@code allow}.
   *
   * @param allow class and package names, separated by commas or white space; a package includes
   *     its subpackages
   */
  public ClassAllowList(String allow, boolean isWebappAllowed) {
    List<String> names = new ArrayList<>(TOMCAT_CLASSES);
    List<String> entries = Arrays.asList(allow.split("[\\s,]+"));
    hasWildcard = entries.contains("*");
    for (String each : entries) {
      String name = each.replaceAll("\\.?\\*?$", "");
      if (!name.isEmpty()) names.add(name);
    }
    this.allowedNames = names.toArray(new String[0]);
    this.isWebappAllowed = isWebappAllowed;
    isForPrincipals = false;
  }

  private ClassAllowList(ClassAllowList base) {
    allowedNames = base.allowedNames;
    hasWildcard = base.hasWildcard;
    isWebappAllowed = base.isWebappAllowed;
    isForPrincipals = true;
  }

  /**
   * Returns a list that also allows every {@code Principal} class. The classes of a principal's
   * fields must still be allowed separately.
   */
  ClassAllowList withPrincipals() {
    return new ClassAllowList(this);
  }

  /** Whether a class is allowed by its name alone, without loading it. */
  boolean allows(String className) {
    String name = elementClassName(className);
    if (name.isEmpty() || JDK_CLASSES.contains(name)) return true;
    int dot = name.lastIndexOf('.');
    if (dot > 0 && JDK_PACKAGES.contains(name.substring(0, dot))) return true;
    for (String each : allowedNames) {
      boolean isWithin =
          name.length() > each.length() && ".$".indexOf(name.charAt(each.length())) >= 0;
      if (name.equals(each) || (isWithin && name.startsWith(each))) return true;
    }
    return JDK_EXCEPTIONS.matcher(name).matches();
  }

  /**
   * Whether a loaded class is allowed.
   *
   * @param loader the web application's class loader
   */
  boolean allows(Class<?> type, ClassLoader loader) {
    if (type.isPrimitive() || allows(type.getName())) return true;
    // A proxy's invocation handler is checked separately, like any other object in the stream.
    if (Proxy.isProxyClass(type)) {
      return Arrays.stream(type.getInterfaces()).allMatch(each -> allows(each, loader));
    }
    Class<?> element = type;
    while (element.isArray()) element = element.getComponentType();
    if (isForPrincipals && Principal.class.isAssignableFrom(element)) return true;
    return isWebappAllowed && element.getClassLoader() == loader;
  }

  /**
   * Whether a class that is not allowed by name may still be allowed, so that the caller has to
   * load it, without initializing it, to decide.
   */
  boolean needsLoadedClass() {
    return isWebappAllowed || isForPrincipals;
  }

  /**
   * Returns the name of an array's element class, or an empty string for an array of primitives.
   * The name of any other class is returned unchanged.
   */
  private static String elementClassName(String className) {
    if (!className.startsWith("[")) return className;
    String element = className.substring(className.lastIndexOf('[') + 1);
    return element.startsWith("L") ? element.substring(1, element.length() - 1) : "";
  }
}
