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
 * Saves the sessions of a stopping StandardManager, in place of its own `unload`, which would end
 * them before the {@link SessionValuesFile} is written. Values are written again only if Tomcat's
 * file is spoiled: a stop has a deadline, and a second `writeObject` may write something else.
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
    // Tomcat ends the sessions that are left, and tells the listeners.
    if (!hasPlain && !hasPacked) return;
    for (StandardSession each : live.sessions) attempt(() -> each.expire(false));
  }

  /** As StandardManager writes it. */
  private void writePlain() throws IOException {
    try (OutputStream file = new FileOutputStream(plain.toFile());
        FailureDetectingOutput out = new FailureDetectingOutput(new BufferedOutputStream(file))) {
      out.writeObject(live.sessions.size());
      while (hasActive()) passivateNext().writeObjectData(out);
      isSpoiled = out.isSpoiled;
    }
  }

  private void writePacked() throws IOException {
    // A bad value may have ended the first file early.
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
      // No text of ours: an older jar in Tomcat's lib would lack it. The command explains.
      LogFactory.getLog("sessionmesh.tomcat.internal.keep.Unloading").warn(manager, error);
      return false;
    }
  }
}
