package sessionmesh.tomcat.internal.keep;

import java.io.Closeable;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.catalina.Container;
import org.apache.catalina.Lifecycle;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.LifecycleListener;
import org.apache.catalina.LifecycleState;
import org.apache.catalina.Server;
import org.apache.catalina.Service;
import org.apache.catalina.core.StandardContext;
import org.apache.catalina.core.StandardServer;
import org.apache.catalina.session.StandardManager;

/**
 * Makes StandardManagers save their sessions when Tomcat stops. {@link #close} undoes that. The
 * keeper loads this class with a separate class loader, so it can call it only through the JDK's
 * interfaces.
 */
public final class SaveOnStop implements Runnable, Closeable {
  private static final String FILE = "SESSIONS.ser";

  /** How long the JVM's exit waits for the Server to stop. It is systemd's default stop timeout. */
  private static final int EXIT_SECONDS_MAX = 90;

  private final Server server;
  private final List<Runnable> undoActions = new ArrayList<>();

  public SaveOnStop(Server server, List<StandardManager> managers) {
    this.server = server;
    delayExit();
    managers.forEach(this::enableSaving);
  }

  /**
   * Stops the applications now, so that their sessions are saved before a stop script's timeout
   * begins.
   */
  @Override
  public void run() {
    // If the command dies after this, close() must end the process, which no longer serves
    // anything.
    undoActions.add(((StandardServer) server)::stopAwait);
    for (Service service : server.findServices()) {
      try {
        service.stop();
      } catch (LifecycleException error) {
        throw new IllegalStateException(error);
      }
    }
  }

  @Override
  public void close() {
    undoActions.forEach(Runnable::run);
  }

  /**
   * Adds a shutdown hook that waits for the Server to stop. After shutdown.sh, Tomcat removes its
   * own hook, so systemd's SIGTERM would end the JVM before the sessions are saved.
   */
  private void delayExit() {
    CountDownLatch stopped = new CountDownLatch(1);
    Thread hook = new Thread(() -> await(stopped), "session-mesh-saving");
    Runtime.getRuntime().addShutdownHook(hook);
    undoActions.add(() -> Runtime.getRuntime().removeShutdownHook(hook));
    listen(
        server,
        event -> {
          if (Lifecycle.AFTER_STOP_EVENT.equals(event.getType())) stopped.countDown();
        });
  }

  private void await(CountDownLatch stopped) {
    try {
      for (int secondsLeft = EXIT_SECONDS_MAX;
          secondsLeft > 0 && server.getState() != LifecycleState.FAILED;
          secondsLeft--) {
        if (stopped.await(1, TimeUnit.SECONDS)) return;
      }
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
    }
  }

  private void enableSaving(StandardManager manager) {
    String pathname = manager.getPathname();
    boolean persistsAuthentication = manager.getPersistAuthentication();
    undoActions.add(
        () -> {
          manager.setPathname(pathname);
          manager.setPersistAuthentication(persistsAuthentication);
        });
    manager.setPathname(FILE);
    manager.setPersistAuthentication(true);
    StandardContext context = (StandardContext) manager.getContext();
    Path file = Paths.get(context.getWorkPath(), FILE);
    Container host = context.getParent();
    listen(
        manager,
        event -> {
          boolean isReload = host.getState() == LifecycleState.STARTED;
          if (!isReload && Lifecycle.BEFORE_STOP_EVENT.equals(event.getType()))
            new SessionUnloader(manager, file).run();
        });
  }

  private void listen(Lifecycle source, LifecycleListener listener) {
    source.addLifecycleListener(listener);
    undoActions.add(() -> source.removeLifecycleListener(listener));
  }
}
