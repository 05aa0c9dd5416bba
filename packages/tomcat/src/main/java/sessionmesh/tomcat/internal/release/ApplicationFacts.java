package sessionmesh.tomcat.internal.release;

import java.io.File;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.catalina.Context;
import org.apache.catalina.Engine;
import org.apache.catalina.Host;
import org.apache.catalina.Wrapper;
import org.apache.catalina.connector.Connector;
import org.apache.catalina.core.StandardContext;
import org.apache.catalina.util.ServerInfo;
import org.apache.coyote.http11.AbstractHttp11Protocol;
import sessionmesh.tomcat.internal.container.Application;

/**
 * Collects an application's directories, connectors and last start for the sidecar, as alternating
 * names and values for the command MESH.FACTS.
 */
final class ApplicationFacts {
  /** The sidecar accepts 64 facts in all. */
  private static final int FAILED_SERVLETS_MAX = 8;

  private ApplicationFacts() {}

  static List<Object> of(Context context) {
    List<Object> facts = new ArrayList<>();
    Host host = (Host) context.getParent();
    if (host == null || context.getCatalinaBase() == null) return facts;
    Collections.addAll(facts, "catalinaBase", context.getCatalinaBase());
    Collections.addAll(facts, "host", host.getName(), "prefix", Application.localNameOf(host));
    Collections.addAll(facts, "instance", Application.instanceName());
    Collections.addAll(facts, "appBase", host.getAppBaseFile(), "autoDeploy", host.getAutoDeploy());
    Collections.addAll(facts, "xmlBase", host.getConfigBaseFile());
    Collections.addAll(facts, "fileName", context.getBaseName());
    File pages = jasperOutputDirectory(context, "generatedJspPackageName", "JSP_PACKAGE_NAME", "");
    if (pages != null) Collections.addAll(facts, "compiledPages", pages);
    File tags =
        jasperOutputDirectory(
            context, "generatedTagFilePackageName", "TAG_FILE_PACKAGE_NAME", ".tag");
    if (tags != null) Collections.addAll(facts, "compiledTags", tags);
    StartResultListener lastStart = StartResultListener.of(context);
    LoadedFiles loadedFiles = lastStart == null ? null : lastStart.loadedFiles;
    if (loadedFiles != null) Collections.addAll(facts, "base", loadedFiles.base);
    if (loadedFiles != null && loadedFiles.war != null)
      Collections.addAll(facts, "war", loadedFiles.war);
    if (loadedFiles != null) Collections.addAll(facts, "checksum", loadedFiles.checksum);
    if (lastStart != null && lastStart.startDurationMs != StartResultListener.UNKNOWN_MS)
      Collections.addAll(facts, "startMs", lastStart.startDurationMs);
    if (lastStart != null) facts.addAll(lastStart.answers.facts());
    for (Connector each : ((Engine) host.getParent()).getService().findConnectors()) {
      String url = urlOf(each);
      if (url != null) Collections.addAll(facts, "connector", url);
    }
    StartupServlets.of(context).entrySet().stream()
        .filter(servlet -> !servlet.getValue())
        .limit(FAILED_SERVLETS_MAX)
        .forEach(servlet -> Collections.addAll(facts, "failedServlet", servlet.getKey()));
    return facts;
  }

  /**
   * Returns the directory into which Jasper compiles JSPs or tag files, or null if it is unknown.
   *
   * @param parameter the init parameter that names the generated package, from Tomcat 10 on
   * @param constant the end of the system property that names it in Tomcat 9
   * @param defaultSuffix what follows {@code org.apache.jsp} in the default package
   */
  private static File jasperOutputDirectory(
      Context context, String parameter, String constant, String defaultSuffix) {
    Wrapper jasper = (Wrapper) context.findChild("jsp");
    if (jasper == null || !(context instanceof StandardContext)) return null;
    String scratch = jasper.findInitParameter("scratchdir");
    String work = scratch == null ? ((StandardContext) context).getWorkPath() : scratch;
    String name =
        ServerInfo.getServerNumber().startsWith("9.")
            ? System.getProperty("org.apache.jasper.Constants." + constant)
            : jasper.findInitParameter(parameter);
    if (name == null) name = "org.apache.jsp" + defaultSuffix;
    // Accept only a valid package name. A deploy empties this directory, so it must be inside the
    // work directory.
    if (work == null || !name.matches("[\\p{L}_$][\\p{L}\\d_$.]*")) return null;
    return new File(work, name.replace('.', '/')).getAbsoluteFile();
  }

  /** Returns the Connector's local URL, or null if it is not bound or does not speak HTTP. */
  private static String urlOf(Connector connector) {
    if (!(connector.getProtocolHandler() instanceof AbstractHttp11Protocol)) return null;
    AbstractHttp11Protocol<?> http = (AbstractHttp11Protocol<?>) connector.getProtocolHandler();
    int port = http.getLocalPort();
    if (port <= 0) return null;
    InetAddress bound = http.getAddress();
    if (bound == null || bound.isAnyLocalAddress()) bound = InetAddress.getLoopbackAddress();
    String host = bound.getHostAddress();
    String scheme = http.isSSLEnabled() ? "https://" : "http://";
    return scheme + (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }
}
