package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static sessionmesh.kit.Patience.until;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import javax.servlet.AsyncContext;
import javax.servlet.DispatcherType;
import javax.servlet.ServletException;
import javax.servlet.http.HttpServlet;
import javax.servlet.http.HttpServletRequest;
import javax.servlet.http.HttpServletResponse;
import javax.servlet.http.HttpSession;
import javax.servlet.http.HttpSessionEvent;
import javax.servlet.http.HttpSessionIdListener;
import javax.servlet.http.HttpSessionListener;
import org.apache.catalina.Container;
import org.apache.catalina.Context;
import org.apache.catalina.Lifecycle;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.Manager;
import org.apache.catalina.Wrapper;
import org.apache.catalina.authenticator.FormAuthenticator;
import org.apache.catalina.connector.Connector;
import org.apache.catalina.core.StandardContext;
import org.apache.catalina.session.StandardManager;
import org.apache.catalina.startup.Tomcat;
import org.apache.tomcat.util.IntrospectionUtils;
import org.apache.tomcat.util.descriptor.web.LoginConfig;
import org.apache.tomcat.util.descriptor.web.SecurityCollection;
import org.apache.tomcat.util.descriptor.web.SecurityConstraint;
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
public final class Server {
  static final String READY = "/META-INF/session-mesh/ready";
  public static final String PASSWORD = "the-password-of-all";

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

  public final Tomcat tomcat = new Tomcat();
  final Sidecar sidecar;
  final Path base = Cleanup.directory();

  /** The ids of the sessions that are live, as far as its listeners have heard. */
  public final List<String> live = new CopyOnWriteArrayList<>();

  /** How many sessions its listeners have heard begin. */
  public final AtomicInteger begun = new AtomicInteger();

  /** The ids of the sessions whose end its listeners have heard of. */
  public final List<String> ended = new CopyOnWriteArrayList<>();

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
    // Tomcat would end a connection after its hundredth request.
    tomcat.getConnector().setProperty("maxKeepAliveRequests", "-1");
    tomcat.getConnector().setDiscardFacades(true);
    tomcat.getEngine().setBackgroundProcessorDelay(0);
    for (String name : List.of("ada", "bob")) {
      tomcat.addUser(name, PASSWORD);
      tomcat.addRole(name, "user");
    }
    Cleanup.whenOver(this::close);
  }

  /**
   * An application with a Manager, and a FORM login for /secure. `name` is a path, and may end in
   * ##VERSION.
   */
  StandardContext application(String name) {
    MeshManager manager = new MeshManager();
    options.accept(manager);
    return application(name, manager);
  }

  /** Adds the same application with Tomcat's own Manager. */
  StandardContext addPlain(String name) {
    return add(application(name, new StandardManager()));
  }

  private StandardContext application(String name, Manager manager) {
    StandardContext context = new StandardContext();
    String[] parts = name.split("##");
    context.setName(name);
    context.setPath(parts[0]);
    if (parts.length > 1) context.setWebappVersion(parts[1]);
    // Tomcat's own wait for running requests would hide a drain that is missing. With less
    // than this, the newest Tomcats wait without a limit.
    context.setUnloadDelay(20);
    context.setClearReferencesThreadLocals(false);
    // Tomcat 11 no longer has this setter.
    IntrospectionUtils.setProperty(context, "clearReferencesObjectStreamClassCaches", "false");
    context.setClearReferencesRmiTargets(false);
    context.addLifecycleListener(new Tomcat.FixContextListener());
    context.addLifecycleListener(
        event -> {
          if (Lifecycle.BEFORE_START_EVENT.equals(event.getType())) setUp(context);
        });
    context.setManager(manager);
    context.getPipeline().addValve(new FormAuthenticator());
    return context;
  }

  /** Call it before the start. */
  Connector addAjp() {
    Connector ajp = new Connector("AJP/1.3");
    ajp.setPort(0);
    ajp.setProperty("secretRequired", "false");
    tomcat.getService().addConnector(ajp);
    return ajp;
  }

  /** A stop removes the servlets and listeners, so each start adds them. */
  private void setUp(StandardContext context) {
    onCreated(
        context,
        session -> {
          begun.incrementAndGet();
          live.add(session.getId());
        });
    onDestroyed(
        context,
        session -> {
          ended.add(session.getId());
          live.remove(session.getId());
        });
    HttpSessionIdListener renaming =
        (event, oldId) -> live.replaceAll(id -> id.equals(oldId) ? event.getSession().getId() : id);
    context.addApplicationEventListener(renaming);
    Wrapper servlet = Tomcat.addServlet(context, "code", new Runner());
    servlet.setAsyncSupported(true);
    servlet.addMapping("/*");
    context.setLoginConfig(new LoginConfig("FORM", null, "/login", "/login"));
    SecurityCollection pages = new SecurityCollection();
    pages.addPattern("/secure");
    SecurityConstraint constraint = new SecurityConstraint();
    constraint.addCollection(pages);
    constraint.addAuthRole("user");
    context.addConstraint(constraint);
  }

  /** Gives an application a listener for the sessions that begin. */
  static void onCreated(StandardContext context, Consumer<HttpSession> action) {
    context.addApplicationLifecycleListener(
        new HttpSessionListener() {
          @Override
          public void sessionCreated(HttpSessionEvent event) {
            action.accept(event.getSession());
          }
        });
  }

  /** The same for the sessions that end. */
  static void onDestroyed(StandardContext context, Consumer<HttpSession> action) {
    context.addApplicationLifecycleListener(
        new HttpSessionListener() {
          @Override
          public void sessionDestroyed(HttpSessionEvent event) {
            action.accept(event.getSession());
          }
        });
  }

  public StandardContext add(String name) {
    return add(application(name));
  }

  StandardContext add(StandardContext context) {
    tomcat.getHost().addChild(context);
    return context;
  }

  public Server start() throws LifecycleException {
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

  public int port() {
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

  /** Returns when Tomcat has done with the request, which is a moment after the response. */
  Browser.Page serve(Browser user, String path, Code code) throws Exception {
    AtomicReference<HttpServletRequest> served = new AtomicReference<>();
    Code noting =
        (request, response) -> {
          served.compareAndSet(null, request);
          return code.serve(request, response);
        };
    Browser.Page page = user.get(url(path + query(noting)));
    until("the request is over", () -> served.get() == null || isRecycled(served.get()));
    return page;
  }

  private static boolean isRecycled(HttpServletRequest request) {
    try {
      request.isSecure();
      return false;
    } catch (IllegalStateException | NullPointerException recycled) {
      return true;
    }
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
    return page;
  }

  /** How many requests of all Tomcats wait for the lock of a session. */
  public static long waitingCount() {
    return Thread.getAllStackTraces().values().stream()
        .filter(stack -> isIn(stack, "CarrierThreadLimiter") && isIn(stack, "QueuedMonitor"))
        .filter(stack -> isIn(stack, "SessionRepository"))
        // Before the valves, Tomcat only asks which version or id a request belongs to.
        .filter(stack -> isIn(stack, "EntryValve") || !isIn(stack, "CoyoteAdapter"))
        .count();
  }

  /** How many requests of all Tomcats wait for a new version of their application. */
  static long heldCount() {
    return Thread.getAllStackTraces().values().stream()
        .filter(stack -> isIn(stack, "RequestHolder") && isIn(stack, "Deadline"))
        .count();
  }

  /** Whether any thread but the caller's is serving a request in any Tomcat. */
  static boolean isAnotherThreadServing() {
    return Thread.getAllStackTraces().entrySet().stream()
        .filter(each -> !each.getKey().equals(Thread.currentThread()))
        .anyMatch(each -> isIn(each.getValue(), "EntryValve"));
  }

  private static boolean isIn(StackTraceElement[] stack, String type) {
    return Arrays.stream(stack).anyMatch(each -> each.getClassName().endsWith("." + type));
  }

  /** Begins a request that runs until the gate is opened. */
  Gate block(String path) throws Exception {
    Gate gate = new Gate();
    begin(
        new Browser(),
        path,
        gate,
        (request, response) -> {
          gate.pass();
          return "ok";
        });
    return gate;
  }

  /** Gives up its thread, waits at the gate, and then comes through the valves again. */
  static Code dispatchingAfter(Gate gate) {
    return (request, response) -> {
      if (request.getDispatcherType() == DispatcherType.ASYNC) return "ok";
      AsyncContext async = request.startAsync();
      async.setTimeout(0);
      async.start(
          () -> {
            gate.pass();
            async.dispatch();
          });
      return null;
    };
  }

  /** A new user, after the container's FORM login. */
  Browser logIn(String name) throws Exception {
    Browser user = new Browser();
    user.get(url("/secure"));
    user.post(url("/j_security_check"), "j_username=" + name + "&j_password=" + PASSWORD);
    assertEquals("ok", user.get(url("/secure")).toString());
    return user;
  }

  /** The name of the container's user, or "nobody". */
  String who(Browser user) throws Exception {
    Code name = (request, response) -> Objects.toString(request.getRemoteUser(), "nobody");
    return serve(user, name).toString();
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
      String plain = "/login".equals(request.getPathInfo()) ? "log in, please" : "ok";
      Code code = CODE.getOrDefault(String.valueOf(request.getQueryString()), (q, r) -> plain);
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
