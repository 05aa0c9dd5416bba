package sessionmesh.tomcat.embedded;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import javax.servlet.ServletException;
import javax.servlet.http.HttpServlet;
import javax.servlet.http.HttpServletRequest;
import javax.servlet.http.HttpServletResponse;
import javax.servlet.http.HttpSession;
import javax.servlet.http.HttpSessionEvent;
import javax.servlet.http.HttpSessionListener;
import org.apache.catalina.Container;
import org.apache.catalina.Context;
import org.apache.catalina.Lifecycle;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.Wrapper;
import org.apache.catalina.core.StandardContext;
import org.apache.catalina.startup.Tomcat;
import org.apache.tomcat.util.modeler.Registry;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Gate;
import sessionmesh.kit.Sidecar;
import sessionmesh.kit.Task;
import sessionmesh.tomcat.MeshManager;
import sessionmesh.tomcat.MeshUsers;
import sessionmesh.tomcat.Readiness;

/** An embedded Tomcat. Its applications run the code that a test sends along with a request. */
final class Server {
  static final String READY = "/META-INF/session-mesh/ready";

  /** What a servlet does. Its result is the body, unless it is null. */
  interface Code {
    Object serve(HttpServletRequest request, HttpServletResponse response) throws Exception;
  }

  /** The same for a servlet that needs only its session, and answers "ok". */
  interface Use {
    void of(HttpSession session) throws Exception;
  }

  private static final Map<String, Code> CODE = new ConcurrentHashMap<>();
  private static final AtomicInteger COUNT = new AtomicInteger();

  static {
    Registry.disableRegistry();
  }

  final Tomcat tomcat = new Tomcat();
  final Sidecar sidecar;
  final Path base = Cleanup.directory();

  /** The ids of the sessions whose end its listeners have heard of. */
  final List<String> ended = new CopyOnWriteArrayList<>();

  private final Consumer<MeshManager> options;
  private int port;

  Server(Sidecar sidecar, Consumer<MeshManager> options) throws IOException {
    this.sidecar = sidecar;
    this.options = options;
    // Tomcat keeps the first one in a property, and would make that directory again and again.
    System.setProperty("catalina.home", base.toString());
    tomcat.setBaseDir(base.toString());
    tomcat.setSilent(true);
    tomcat.setPort(0);
    tomcat.getConnector().setProperty("address", InetAddress.getLoopbackAddress().getHostAddress());
    tomcat.getHost().setAutoDeploy(false);
    Cleanup.whenOver(this::close);
  }

  /** An application with a Manager. `name` is a path, and may end in ##VERSION. */
  StandardContext application(String name) {
    StandardContext context = new StandardContext();
    String[] parts = name.split("##");
    context.setName(name);
    context.setPath(parts[0]);
    if (parts.length > 1) context.setWebappVersion(parts[1]);
    // Tomcat's own wait for running requests would hide a drain that is missing.
    context.setUnloadDelay(0);
    context.setClearReferencesThreadLocals(false);
    context.setClearReferencesRmiTargets(false);
    context.addLifecycleListener(new Tomcat.FixContextListener());
    context.addLifecycleListener(
        event -> {
          if (Lifecycle.BEFORE_START_EVENT.equals(event.getType())) setUp(context);
        });
    MeshManager manager = new MeshManager();
    options.accept(manager);
    context.setManager(manager);
    return context;
  }

  /** A stop removes the servlets and listeners, so each start adds them. */
  private void setUp(StandardContext context) {
    context.addApplicationLifecycleListener(
        new HttpSessionListener() {
          @Override
          public void sessionDestroyed(HttpSessionEvent event) {
            ended.add(event.getSession().getId());
          }
        });
    Wrapper servlet = Tomcat.addServlet(context, "code", new Runner());
    servlet.setAsyncSupported(true);
    context.addServletMappingDecoded("/*", "code");
  }

  StandardContext add(String name) {
    return add(application(name));
  }

  StandardContext add(StandardContext context) {
    tomcat.getHost().addChild(context);
    return context;
  }

  Server start() throws LifecycleException {
    tomcat.start();
    port = tomcat.getConnector().getLocalPort();
    return this;
  }

  StandardContext context(String name) {
    return (StandardContext) tomcat.getHost().findChild(name);
  }

  MeshManager manager() {
    return (MeshManager) context("").getManager();
  }

  MeshUsers users() {
    return (MeshUsers) context("").getServletContext().getAttribute(MeshUsers.ATTRIBUTE);
  }

  int port() {
    return port;
  }

  String url(String path) {
    return "http://127.0.0.1:" + port + path;
  }

  /** The query with which a request runs this code. */
  static String query(Code code) {
    String query = "code=" + COUNT.incrementAndGet();
    CODE.put(query, code);
    return "?" + query;
  }

  Browser.Page serve(Browser user, String path, Code code) throws Exception {
    return user.get(url(path + query(code)));
  }

  Browser.Page serve(Browser user, Code code) throws Exception {
    return serve(user, "/", code);
  }

  Browser.Page use(Browser user, Use use) throws Exception {
    return serve(
        user,
        (request, response) -> {
          use.of(request.getSession());
          return "ok";
        });
  }

  Browser.Page set(Browser user, String name, Object value) throws Exception {
    return use(user, session -> session.setAttribute(name, value));
  }

  /** An attribute as text, or "no session". */
  String get(Browser user, String name) throws Exception {
    return serve(user, reading(name)).toString();
  }

  static Code reading(String name) {
    return (request, response) -> {
      HttpSession session = request.getSession(false);
      return session == null ? "no session" : String.valueOf(session.getAttribute(name));
    };
  }

  /** Sends a request, and returns when its code has reached the gate. */
  Task<Browser.Page> begin(Browser user, String path, Gate gate, Code code) throws Exception {
    Task<Browser.Page> page = Task.call(() -> serve(user, path, code));
    gate.awaitArrival();
    // The stop of this Tomcat comes first otherwise, and waits for the request.
    Cleanup.whenOver(gate::open);
    return page;
  }

  /** What a balancer's health check gets. */
  String check() throws Exception {
    return new Browser().get(url(READY)).toString();
  }

  private void close() throws Exception {
    // An interrupted drain does not wait, and the stop does not repeat it.
    for (Container each : tomcat.getHost().findChildren()) {
      Thread.currentThread().interrupt();
      Readiness.drain((Context) each);
      Thread.interrupted();
    }
    tomcat.stop();
    tomcat.destroy();
  }

  private static final class Runner extends HttpServlet {
    @Override
    protected void service(HttpServletRequest request, HttpServletResponse response)
        throws ServletException {
      Code code = CODE.getOrDefault(String.valueOf(request.getQueryString()), (q, r) -> "ok");
      try {
        Object body = code.serve(request, response);
        if (body != null) response.getWriter().print(body);
      } catch (RuntimeException error) {
        throw error;
      } catch (Exception error) {
        throw new ServletException(error);
      }
    }
  }
}
