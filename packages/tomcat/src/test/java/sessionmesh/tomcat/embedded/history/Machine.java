package sessionmesh.tomcat.embedded.history;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import javax.servlet.http.HttpSessionEvent;
import javax.servlet.http.HttpSessionIdListener;
import org.apache.catalina.Lifecycle;
import org.apache.catalina.Session;
import org.apache.catalina.Wrapper;
import org.apache.catalina.core.StandardContext;
import org.apache.catalina.session.StandardManager;
import org.apache.catalina.startup.Tomcat;
import org.apache.tomcat.util.descriptor.web.ErrorPage;
import sessionmesh.kit.Link;
import sessionmesh.kit.Sidecar;
import sessionmesh.tomcat.LiveSwitch;
import sessionmesh.tomcat.MeshManager;
import sessionmesh.tomcat.embedded.Server;

/** A Tomcat with the Shop. Nothing runs in its background, so a history decides the whole order. */
final class Machine {
  static final int ERROR_STATUS = 409;
  static final ExecutorService THREADS = Executors.newCachedThreadPool();
  private static final ThreadLocal<Callable<?>> NEXT = new ThreadLocal<>();

  final AtomicInteger bound = new AtomicInteger();

  /** Of the step that is being played. */
  volatile int place;

  /** The ids that its listeners have heard a session give up. */
  final Set<String> oldIds = ConcurrentHashMap.newKeySet();

  /** Its way to the sidecar. Null if that is direct, as leases need it. */
  final Link link;

  private final Server server;
  private final StandardContext context;
  private Sidecar sidecar;

  /** The context.xml for the step "connect". */
  private byte[] xml;

  /** Without a sidecar, it has Tomcat's own Manager. `route` may be null. */
  Machine(Server server, Sidecar sidecar, Link link, String route) throws Exception {
    this.link = link;
    this.server = server;
    this.sidecar = sidecar;
    server.tomcat.getEngine().setJvmRoute(route);
    server.tomcat.getConnector().setAsyncTimeout(0);
    server.tomcat.getConnector().getProtocolHandler().setExecutor(Machine::execute);
    context = server.add("");
    if (isPlain()) context.setManager(new StandardManager());
    context.addLifecycleListener(
        event -> {
          if (Lifecycle.BEFORE_START_EVENT.equals(event.getType())) setUp();
        });
    server.start();
    stopWatcher();
  }

  static Machine of(HttpSessionEvent event) {
    return (Machine) event.getSession().getServletContext().getAttribute("machine");
  }

  /** Runs the work on another thread, once Tomcat has done with this one. */
  static void afterThisThread(Callable<?> work) {
    NEXT.set(work);
  }

  private static void execute(Runnable task) {
    THREADS.execute(
        () -> {
          task.run();
          if (NEXT.get() != null) THREADS.submit(NEXT.get());
          NEXT.remove();
        });
  }

  private void setUp() {
    forgetWhatWasHeard();
    context.getServletContext().setAttribute("machine", this);
    context.addApplicationEventListener(
        (HttpSessionIdListener) (event, oldId) -> oldIds.add(oldId));
    context.addApplicationLifecycleListener(new Shop.SetUp());
    context.removeChild(context.findChild("code"));
    Wrapper shop = Tomcat.addServlet(context, "code", new Shop());
    shop.setAsyncSupported(true);
    ErrorPage page = new ErrorPage();
    page.setErrorCode(ERROR_STATUS);
    page.setLocation("/sorry");
    context.addErrorPage(page);
    shop.addMapping("/*");
  }

  boolean isPlain() {
    return sidecar == null;
  }

  int port() {
    return server.port();
  }

  Session[] sessions() {
    return context.getManager().findSessions();
  }

  /** Users must not notice any of these, so the plain Tomcat leaves them out. */
  void chore(String name) throws Exception {
    if (isPlain()) return;
    if ("connect".equals(name)) connect();
    if (!(context.getManager() instanceof MeshManager)) return;
    if (name.matches("move|force")) move("move".equals(name));
    if ("watch".equals(name)) call(part("watcher"), "round");
    if ("restart".equals(name)) sidecar = sidecar.restart();
    if ("reload".equals(name)) {
      context.reload();
      stopWatcher();
    }
  }

  void connectsBy(byte[] text) {
    xml = text.clone();
  }

  /** Gives it Tomcat's own Manager, until the step "connect". */
  void disconnect() throws Exception {
    LiveSwitch.disconnect(List.of(context), "<Context/>".getBytes(StandardCharsets.UTF_8));
    LiveSwitch.finish(List.of(context));
  }

  private void connect() throws Exception {
    LiveSwitch.connect(() -> List.of(context), xml, () -> true);
    stopThreadOf("mover");
    stopWatcher();
  }

  /** One round of the mover. */
  private void move(boolean sparesBusy) throws ReflectiveOperationException {
    Object mover = part("mover");
    if (mover == null) return;
    Method round =
        mover.getClass().getDeclaredMethod("round", ExecutorService.class, boolean.class);
    round.setAccessible(true);
    round.invoke(mover, THREADS, sparesBusy);
  }

  /** What is left after all sessions have ended; null if nothing is. */
  String takeLeftovers() throws Exception {
    // A round follows one change of the id, and the next one finds that id gone.
    for (int round = 0; round < 40 && copies() > 0; round++) chore("watch");
    String left = null;
    if (bound.get() != 0) left = "valueBound and valueUnbound differ by " + bound;
    if (!server.live.isEmpty()) left = "listeners have not heard of an end";
    if (server.begun.get() < server.ended.size()) left = "listeners have heard of an end twice";
    if (copies() > 0) left = "a copy stays in the heap";
    if (!isPlain()) call(part("cache"), "clear");
    forgetWhatWasHeard();
    oldIds.clear();
    return left;
  }

  private void forgetWhatWasHeard() {
    bound.set(0);
    server.begun.set(0);
    server.live.clear();
    server.ended.clear();
  }

  private int copies() throws Exception {
    if (isPlain()) return 0;
    return ((Map<?, ?>) part("cache", "live")).size()
        + ((Map<?, ?>) part("cache", "unresolved")).size();
  }

  private void stopWatcher() throws Exception {
    if (!isPlain()) stopThreadOf("watcher");
  }

  private void stopThreadOf(String name) throws Exception {
    Thread thread = (Thread) part(name, "thread");
    thread.interrupt();
    thread.join();
  }

  private Object part(String... path) throws ReflectiveOperationException {
    Object part = context.getManager();
    for (String name : path) {
      Field field = part.getClass().getDeclaredField(name);
      field.setAccessible(true);
      part = field.get(part);
    }
    return part;
  }

  private static void call(Object part, String name) throws ReflectiveOperationException {
    Method method = part.getClass().getDeclaredMethod(name);
    method.setAccessible(true);
    method.invoke(part);
  }
}
