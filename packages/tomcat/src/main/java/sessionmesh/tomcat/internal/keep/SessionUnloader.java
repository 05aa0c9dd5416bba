package sessionmesh.tomcat.internal.keep;

import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.catalina.session.StandardManager;
import org.apache.catalina.session.StandardSession;
import org.apache.juli.logging.LogFactory;

/**
 * Saves the sessions of a stopping StandardManager. It replaces the Manager's {@code unload}, which
 * would expire them before the {@link SessionValuesFile} is written.
 *
 * <p>Values are serialized a second time only if Tomcat's own file is unreadable, because a stop
 * has a time limit, and a second {@code writeObject} may write something else.
 */
final class SessionUnloader {
  private final StandardManager manager;
  private final Path plain;
  private final LiveSessionReader live;
  private final List<PassivatedSession> passive = new ArrayList<>();
  private boolean isSpoiled;

  private interface Step {
    void run() throws IOException;
  }

  SessionUnloader(StandardManager manager, Path plain) {
    this.manager = manager;
    this.plain = plain;
    live = new LiveSessionReader(manager);
  }

  void run() {
    if (live.sessions.isEmpty()) return;
    manager.setPathname(null);
    boolean hasPlain = attempt(this::writePlain);
    isSpoiled |= !hasPlain;
    boolean hasPacked = attempt(this::writePacked);
    // If neither file was written, leave the sessions to Tomcat, which expires them and notifies
    // the listeners. Otherwise expire them silently.
    if (!hasPlain && !hasPacked) return;
    for (StandardSession each : live.sessions) attempt(() -> each.expire(false));
  }

  /** Writes SESSIONS.ser in the format of StandardManager. */
  private void writePlain() throws IOException {
    try (OutputStream file = new FileOutputStream(plain.toFile());
        FailureDetectingOutput out = new FailureDetectingOutput(new BufferedOutputStream(file))) {
      out.writeObject(live.sessions.size());
      while (hasActive()) passivateNext().writeObjectData(out);
      isSpoiled = out.isSpoiled;
    }
  }

  private void writePacked() throws IOException {
    // Passivate the remaining sessions, in case a failure ended the writing of Tomcat's file early.
    while (hasActive()) passivateNext();
    passive.removeIf(PassivatedSession::hasEnded);
    new SessionValuesFile(plain, manager, live).write(passive, isSpoiled);
  }

  private boolean hasActive() {
    return passive.size() < live.sessions.size();
  }

  private StandardSession passivateNext() {
    StandardSession session = live.sessions.get(passive.size());
    session.passivate();
    passive.add(new PassivatedSession(session));
    return session;
  }

  @SuppressWarnings("PMD.AvoidCatchingThrowable") // reason: a writeObject may throw anything
  private boolean attempt(Step step) {
    try {
      step.run();
      return true;
    } catch (Throwable error) {
      // Log only the error. An older jar in Tomcat's lib would lack a new Problem constant, and the
      // command explains the failure.
      LogFactory.getLog("sessionmesh.tomcat.internal.keep.Unloading").warn(manager, error);
      return false;
    }
  }
}
