package sessionmesh.boot;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.catalina.Context;
import org.apache.catalina.Lifecycle;
import org.apache.catalina.LifecycleListener;
import org.apache.catalina.Manager;
import org.apache.catalina.session.StandardManager;
import org.apache.catalina.session.StandardSession;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.web.server.WebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;
import org.springframework.util.ReflectionUtils;
import sessionmesh.tomcat.MeshManager;
import sessionmesh.tomcat.Readiness;

/** Gives Spring Boot's Tomcat the Manager before it starts, and drains it before it stops. */
final class EmbeddedTomcat
    implements WebServerFactoryCustomizer<WebServerFactory>,
        ApplicationListener<ContextClosedEvent>,
        Ordered {
  enum Mode {
    ON,
    OFF,
    /** No Tomcat starts, as in a batch job, so the application's sessions are out of reach. */
    NO_WEB
  }

  private final ApplicationContext application;
  private final Mode mode;
  private final AtomicBoolean hasWarnedOfNoWeb = new AtomicBoolean();

  /** Ours or the application's own. Null if the sessions are not in the mesh. */
  private volatile MeshManager manager;

  /** Set if a developer's launch, or `enabled=false`, keeps Tomcat's own sessions. */
  private volatile Context plain;

  EmbeddedTomcat(ApplicationContext application, Mode mode) {
    this.mode = mode;
    this.application = application;
  }

  @Override
  public void customize(WebServerFactory factory) {
    // Boot 3 and 4 have Tomcat's servlet factory in different packages, with the same methods.
    Class<?> type = factory.getClass();
    Method addListeners =
        ReflectionUtils.findMethod(type, "addContextLifecycleListeners", LifecycleListener[].class);
    boolean hasServlets = ReflectionUtils.findMethod(type, "getContextPath") != null;
    if (addListeners == null || !hasServlets) {
      if (mode == Mode.ON) Problem.SM_BOOT_OTHER_SERVER.warn(type.getSimpleName());
      return;
    }
    // At this event, every customizer of the application has run, whatever its order.
    LifecycleListener listener =
        event -> {
          if (Lifecycle.BEFORE_START_EVENT.equals(event.getType())) {
            install((Context) event.getLifecycle());
          }
        };
    ReflectionUtils.invokeMethod(
        addListeners, factory, (Object) new LifecycleListener[] {listener});
  }

  private void install(Context context) {
    boolean hasSpringSession = application.containsBean("springSessionRepositoryFilter");
    Object other = otherKeeperOf(context);
    if (mode != Mode.ON) {
      if (!hasSpringSession && other == null) plain = context;
    } else if (other instanceof MeshManager own) {
      manager = own;
    } else if (hasSpringSession) {
      Problem.SM_BOOT_SPRING_SESSION.warn();
    } else if (other != null) {
      Problem.SM_BOOT_OTHER_MANAGER.warn(other.getClass().getName());
    } else {
      installOurs(context);
    }
    if (manager == null) return;
    LeftOverSettings.warn(application.getEnvironment());
    Readiness.require(context, this::whyNotReady);
  }

  /** The manager or the cluster that the application has set up; null if there is none. */
  private static Object otherKeeperOf(Context context) {
    Manager present = context.getManager();
    if (present == null) return context.getDistributable() ? context.getCluster() : null;
    // Boot itself sets a StandardManager for server.servlet.session.persistent and for DevTools.
    return present.getClass() == StandardManager.class ? null : present;
  }

  private void installOurs(Context context) {
    ManagerProperties properties = new ManagerProperties(application.getEnvironment());
    properties.warnOfUnknown();
    Optional<String> launcher =
        properties.isConfigured() ? Optional.empty() : Development.launcherOf(application);
    if (launcher.isPresent()) {
      Problem.SM_BOOT_DEVELOPMENT.warn(launcher.get());
      plain = context;
    } else {
      manager = properties.newManager();
      context.setManager(manager);
    }
  }

  private String whyNotReady() {
    ApplicationAvailability state =
        application.getBeanProvider(ApplicationAvailability.class).getIfUnique();
    boolean isReady =
        state == null || state.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC;
    return isReady ? null : "the application refuses traffic";
  }

  /** Null if the sessions are not in the mesh. */
  MeshManager manager() {
    return manager;
  }

  /** Call it for each answer about users. Outside a web application it is false, and warns once. */
  boolean checkReach() {
    if (mode == Mode.NO_WEB && !hasWarnedOfNoWeb.getAndSet(true)) Problem.SM_BOOT_NO_WEB.warn();
    return mode != Mode.NO_WEB;
  }

  /** Tomcat's own sessions. Elsewhere it throws, so that no logout seems to work. */
  Stream<StandardSession> plainSessions() {
    if (plain != null) {
      return Arrays.stream(plain.getManager().findSessions())
          .map(StandardSession.class::cast)
          .filter(StandardSession::isValid);
    }
    // A test with MockMvc has no Tomcat.
    if (Development.isTest(application)) return Stream.empty();
    throw new IllegalStateException(Problem.SM_BOOT_NO_USERS.message());
  }

  /** The name of a status of Actuator. */
  String health() {
    if (manager == null) return "UNKNOWN";
    return manager.isSidecarReady() ? "UP" : "DOWN";
  }

  @Override
  public void onApplicationEvent(ContextClosedEvent event) {
    // The events of child contexts arrive here too.
    if (manager != null && event.getApplicationContext() == application) {
      Readiness.drain(manager.getContext());
    }
  }

  /** On another thread, the wait would not hold up the close. */
  @Override
  public boolean supportsAsyncExecution() {
    return false;
  }

  /** Other listeners of the close, such as executors, stop what requests still need. */
  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }
}
