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
  private final Path tomcatFile;
  private final LiveSessionReader reader;
  private final List<PassivatedSession> passivated = new ArrayList<>();
  private boolean isTomcatFileCorrupt;

  private interface Step {
    void run() throws IOException;
  }

  SessionUnloader(StandardManager manager, Path tomcatFile) {
    this.manager = manager;
    this.tomcatFile = tomcatFile;
    reader = new LiveSessionReader(manager);
  }

  void run() {
    if (reader.sessions.isEmpty()) return;
    manager.setPathname(null);
    boolean hasTomcatFile = tryRun(this::writeTomcatFile);
    isTomcatFileCorrupt |= !hasTomcatFile;
    boolean hasValuesFile = tryRun(this::writeValuesFile);
    // If neither file was written, leave the sessions to Tomcat, which expires them and notifies
    // the listeners. Otherwise expire them silently.
    if (!hasTomcatFile && !hasValuesFile) return;
    for (StandardSession each : reader.sessions) tryRun(() -> each.expire(false));
  }

  /** Writes SESSIONS.ser in the format of StandardManager. */
  private void writeTomcatFile() throws IOException {
    try (OutputStream file = new FileOutputStream(tomcatFile.toFile());
        FailureDetectingOutput out = new FailureDetectingOutput(new BufferedOutputStream(file))) {
      out.writeObject(reader.sessions.size());
      while (hasMoreToPassivate()) passivateNext().writeObjectData(out);
      isTomcatFileCorrupt = out.isCorrupt;
    }
  }

  private void writeValuesFile() throws IOException {
    // Passivate the remaining sessions, in case a failure ended the writing of Tomcat's file early.
    while (hasMoreToPassivate()) passivateNext();
    passivated.removeIf(PassivatedSession::hasEnded);
    new SessionValuesFile(tomcatFile, manager, reader).write(passivated, isTomcatFileCorrupt);
  }

  private boolean hasMoreToPassivate() {
    return passivated.size() < reader.sessions.size();
  }

  private StandardSession passivateNext() {
    StandardSession session = reader.sessions.get(passivated.size());
    session.passivate();
    passivated.add(new PassivatedSession(session));
    return session;
  }

  @SuppressWarnings("PMD.AvoidCatchingThrowable") // reason: a writeObject may throw anything
  private boolean tryRun(Step step) {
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
