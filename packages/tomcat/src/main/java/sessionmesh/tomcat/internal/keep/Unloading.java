package sessionmesh.tomcat.internal.keep;

import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.catalina.Container;
import org.apache.catalina.Context;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.LifecycleState;
import org.apache.catalina.Manager;
import org.apache.catalina.StoreManager;
import org.apache.catalina.session.StandardManager;
import org.apache.catalina.session.StandardSession;
import org.apache.juli.logging.LogFactory;

/**
 * Saves the sessions of a stopping StandardManager, in place of its own `unload`, which would end
 * them before the {@link PackedFile} is written. That file comes last, so that neither a deadline
 * nor a full disk costs a session that Tomcat alone would have saved.
 */
final class Unloading {
  private final StandardManager manager;
  private final Path plain;
  private final LiveValues live;
  private final List<PassiveSession> passive = new ArrayList<>();

  private interface Step {
    void run() throws IOException, LifecycleException;
  }

  Unloading(StandardManager manager, Path plain) {
    this.manager = manager;
    this.plain = plain;
    live = new LiveValues(manager);
  }

  void run() {
    if (live.sessions.isEmpty()) return;
    manager.setPathname(null);
    boolean hasPlain = attempt(this::writePlain);
    stopOtherSavers();
    boolean hasPacked = attempt(this::writePacked);
    // Tomcat ends the sessions that are left, and tells the listeners.
    if (!hasPlain && !hasPacked) return;
    for (StandardSession each : live.sessions) attempt(() -> each.expire(false));
  }

  /** As StandardManager writes it. */
  private void writePlain() throws IOException {
    try (OutputStream file = new FileOutputStream(plain.toFile());
        ObjectOutputStream out = new ObjectOutputStream(new BufferedOutputStream(file))) {
      out.writeObject(live.sessions.size());
      while (hasActive()) passivateNext().writeObjectData(out);
    }
  }

  private void writePacked() throws IOException {
    // A bad value may have ended the first file early.
    while (hasActive()) passivateNext();
    passive.removeIf(PassiveSession::hasEnded);
    new PackedFile(plain, manager, live).write(passive);
  }

  private boolean hasActive() {
    return passive.size() < live.sessions.size();
  }

  private StandardSession passivateNext() {
    StandardSession session = live.sessions.get(passive.size());
    session.passivate();
    passive.add(new PassiveSession(session));
    return session;
  }

  /**
   * Their saves must not wait for our second file, which needs its application alive. The Engine
   * would stop them next, in no promised order, and passes over those that have stopped.
   */
  private void stopOtherSavers() {
    for (Container host : engineOf(manager).findChildren()) {
      for (Container each : host.findChildren()) {
        // One that another thread stops may be waiting for this one.
        if (each.getState() != LifecycleState.STARTED) continue;
        Manager its = ((Context) each).getManager();
        if (its instanceof StandardManager || its instanceof StoreManager) attempt(each::stop);
      }
    }
  }

  static Container engineOf(Manager manager) {
    return manager.getContext().getParent().getParent();
  }

  @SuppressWarnings("PMD.AvoidCatchingThrowable") // reason: a writeObject may throw anything
  private boolean attempt(Step step) {
    try {
      step.run();
      return true;
    } catch (Throwable error) {
      // No text of ours: an older jar in Tomcat's lib would lack it. The command explains.
      LogFactory.getLog(Unloading.class).warn(manager, error);
      return false;
    }
  }
}
