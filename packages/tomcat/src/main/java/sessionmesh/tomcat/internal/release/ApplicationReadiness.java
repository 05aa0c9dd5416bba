package sessionmesh.tomcat.internal.release;

import java.io.UnsupportedEncodingException;
import java.net.URLDecoder;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.StringJoiner;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.apache.catalina.Container;
import org.apache.catalina.Context;
import org.apache.catalina.Host;
import org.apache.catalina.connector.Request;

/**
 * Answers the part of a health check that names applications, as in {@code ?app=/shop}, and tells
 * other classes what a running {@code tomcat deploy} has requested.
 */
public final class ApplicationReadiness {
  private static final String APP_PARAMETER = "app=";

  /**
   * The response header with an application's state and the id of its last start. {@code tomcat
   * deploy} uses that id to tell the new release from the old one.
   */
  private static final String STATUS_HEADER = "Session-Mesh-Application";

  /**
   * The header of a probe from {@code tomcat deploy}. In the request, it has the size and date of
   * the expected WAR. In the response, it has the words from {@link #findings}.
   */
  private static final String PROBE_HEADER = "Session-Mesh-Probe";

  private ApplicationReadiness() {}

  /**
   * Whether the request is a probe from {@code tomcat deploy}, which does not count as a health
   * check.
   */
  public static boolean isProbe(Request request) {
    return request.getHeader(PROBE_HEADER) != null;
  }

  /** Whether {@code tomcat deploy} is replacing an existing application of this Engine. */
  public static boolean isDeploying(Container engine) {
    return Arrays.stream(engine.findChildren())
        .anyMatch(host -> "false".equals(instructionsOf(host).get("isNew")));
  }

  /**
   * Whether health checks must keep passing while {@code tomcat deploy} replaces the application at
   * this path, because no other Tomcat can take its users.
   */
  public static boolean staysReady(Container host, String path) {
    Properties instructions = instructionsOf(host);
    return isLastTomcat(instructions)
        && path.equals(pathOf(instructions.getProperty("context", "")));
  }

  /** Whether {@code tomcat deploy} is about to take back this start, which fails its users. */
  public static boolean isTakenBack(Context context) {
    Container host = context.getParent();
    Properties instructions = host == null ? new Properties() : instructionsOf(host);
    return "true".equals(instructions.get("isFailing"))
        && context.getName().equals(instructions.get("context"))
        && StartResultListener.statusOf(context).startId.equals(instructions.get("before"));
  }

  private static boolean isLastTomcat(Properties instructions) {
    return "true".equals(instructions.get("isLast"));
  }

  private static String pathOf(String name) {
    return name.replaceFirst("##.*", "");
  }

  /**
   * Whether {@code tomcat deploy} is still testing a new release of an existing application of this
   * Engine. Health checks fail meanwhile, to keep users away from the release.
   */
  public static boolean hasReleaseUnderTest(Container engine) {
    for (Container host : engine.findChildren()) {
      Properties instructions = instructionsOf(host);
      Context context = (Context) host.findChild(instructions.getProperty("context"));
      if (context == null || "true".equals(instructions.get("isNew"))) continue;
      if (context.equals(newestVersion(host, context.getPath())) && isUnderTest(context))
        return true;
    }
    return false;
  }

  /**
   * Whether this version must be protected from {@code undeployOldVersions}, because {@code tomcat
   * deploy} is still testing another version of the application.
   */
  public static boolean mustKeepDuringDeploy(Context context) {
    Container host = context == null ? null : context.getParent();
    if (!(host instanceof Host) || !((Host) host).getUndeployOldVersions()) return false;
    String tested = instructionsOf(host).getProperty("context", "");
    return tested.startsWith(context.getPath() + "##") && !tested.equals(context.getName());
  }

  /**
   * Whether the application has restarted during a {@code tomcat deploy} that is still running, or
   * is about to. Always false if no other Tomcat can take the users.
   */
  private static boolean isUnderTest(Context context) {
    Properties instructions = instructionsOf(context.getParent());
    if (isLastTomcat(instructions) || !context.getName().equals(instructions.get("context")))
      return false;
    return "true".equals(instructions.get("isLeaving"))
        || !StartResultListener.statusOf(context).startId.equals(instructions.get("before"));
  }

  private static Properties instructionsOf(Container host) {
    return new DeployFile(((Host) host).getAppBaseFile()).instructions();
  }

  /**
   * Returns why an application that the request names is not served, or null if all are served or
   * the request names none.
   *
   * @param isHeld tests whether the requests for a Host and a path are waiting for a redeploy
   */
  public static String whyNotServed(Request request, BiPredicate<Container, String> isHeld) {
    for (String each : appParametersOf(request)) {
      String reason = whyNotServed(request, each, isHeld);
      if (reason != null) return "the application " + reason;
    }
    return null;
  }

  /** The applications that the request names, with null for each that is missing. */
  static List<Context> contextsNamedIn(Request request) {
    return appParametersOf(request).stream()
        .map(appParameter -> newestVersion(hostOf(request, appParameter), nameOf(appParameter)))
        .collect(Collectors.toList());
  }

  /** Returns the values of the {@code app} parameters. Each has the form [HOST]/PATH[##VERSION]. */
  private static List<String> appParametersOf(Request request) {
    // Parse the query string, because getParameter would wait for the body of a POST.
    String query = request.getQueryString();
    return Arrays.stream((query == null ? "" : query).split("&"))
        .filter(each -> each.startsWith(APP_PARAMETER))
        .map(each -> decode(each.substring(APP_PARAMETER.length())))
        .collect(Collectors.toList());
  }

  private static Container hostOf(Request request, String appParameter) {
    int slash = appParameter.indexOf('/');
    Container host = appParameter.isEmpty() ? null : request.getHost();
    if (host == null || slash <= 0) return host;
    return host.getParent().findChild(appParameter.substring(0, slash).toLowerCase(Locale.ROOT));
  }

  private static String nameOf(String appParameter) {
    int slash = appParameter.indexOf('/');
    return (slash < 0 ? "/" + appParameter : appParameter.substring(slash))
        .replaceFirst("/(?=##|$)", "");
  }

  private static String whyNotServed(
      Request request, String appParameter, BiPredicate<Container, String> isHeld) {
    Container host = hostOf(request, appParameter);
    String name = nameOf(appParameter);
    boolean isProbe = host != null && isProbe(request);
    Context context = isProbe ? (Context) host.findChild(name) : newestVersion(host, name);
    StartResultListener.Status status = StartResultListener.statusOf(context);
    String state = status.state.name().toLowerCase(Locale.ROOT);
    request.getResponse().setHeader(STATUS_HEADER, state + " " + status.startId);
    if (isProbe) {
      request
          .getResponse()
          .setHeader(PROBE_HEADER, findings(host, name, request.getHeader(PROBE_HEADER)));
    }
    if (status.state == ApplicationState.SERVING)
      return !isProbe && isUnderTest(context) ? "is being tested" : null;
    String path = pathOf(name);
    boolean isHeldWhileReady = !isProbe && isHeld.test(host, path) && staysReady(host, path);
    return isHeldWhileReady ? null : status.state.phrase;
  }

  private static String findings(Container host, String name, String warStamp) {
    StringJoiner words = new StringJoiner(" ").add("known").add("can-stay-ready");
    Context newestVersion = newestVersion(host, pathOf(name));
    if (newestVersion != null
        && newestVersion.getState().isAvailable()
        && newestVersion.getName().compareTo(name) > 0) {
      words.add("superseded");
    }
    Context context = (Context) host.findChild(name);
    if (context == null) return words.toString();
    LoadedFiles origin = StartResultListener.loadedFilesOf(context);
    if (origin != null) words.add("pausable");
    if (origin != null && !origin.warStamp.equals(warStamp)) words.add("other-files");
    if (!WatchedWar.isManaged((Host) host, name)) words.add("unwatched");
    return words.toString();
  }

  /**
   * Returns the newest version of an application, preferring running ones, or null if there is
   * none. Tomcat sends new users to that version.
   */
  static Context newestVersion(Container host, String name) {
    if (host == null) return null;
    return Arrays.stream(host.findChildren())
        .map(Context.class::cast)
        .filter(each -> name.equals(each.getPath()) || name.equals(each.getName()))
        .max(
            Comparator.comparing((Context each) -> each.getState().isAvailable())
                .thenComparing(Context::getWebappVersion))
        .orElse(null);
  }

  private static String decode(String text) {
    try {
      return URLDecoder.decode(text.replace("+", "%2B"), "UTF-8");
    } catch (UnsupportedEncodingException | IllegalArgumentException malformed) {
      return text;
    }
  }
}
