package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.apache.catalina.core.StandardContext;
import org.apache.catalina.session.StandardManager;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Logs;
import sessionmesh.tomcat.internal.keep.SaveOnStop;

/** A plain Tomcat saves its sessions as for `--keep-sessions`, and our Manager adopts them. */
@ExtendWith(Cleanup.class)
class AdoptionTest {
  private static final List<String> FILES = List.of("SESSIONS.ser", "SESSIONS.ser.values");

  private final Site site = new Site();
  private final StandardManager manager = new StandardManager();
  private Server plain;
  private Browser user;
  private Path saved;
  private Path work;

  /** Writing it runs the test's code. */
  private static final class Probe implements Serializable {
    private static final long serialVersionUID = 1L;
    private final transient Runnable onWrite;

    Probe(Runnable onWrite) {
      this.onWrite = onWrite;
    }

    private void writeObject(ObjectOutputStream out) throws IOException {
      out.defaultWriteObject();
      if (onWrite != null) onWrite.run();
    }
  }

  @BeforeEach
  void startPlain() throws Exception {
    plain = site.prepare(options -> {});
    StandardContext context = plain.application("");
    manager.setPathname(null);
    context.setManager(manager);
    plain.add(context);
    plain.start();
    saved = Path.of(context.getWorkPath());
    user = plain.logIn("ada");
    plain.set(user, "cart", new ArrayList<>(List.of("tea")));
  }

  private void save() {
    try (SaveOnStop saving = new SaveOnStop(plain.tomcat.getServer(), List.of(manager))) {
      saving.run();
    }
  }

  private Server adopt(List<String> files) throws Exception {
    work = Cleanup.directory();
    // The Manager removes the first name as it opens the file.
    Files.createLink(
        work.resolve("session-mesh-adoption"), Files.createFile(work.resolve("report")));
    for (String each : files) {
      Files.copy(saved.resolve(each), work.resolve(each), StandardCopyOption.COPY_ATTRIBUTES);
    }
    Server server = site.prepare(options -> {});
    server.add("").setWorkDir(work.toString());
    return server.start();
  }

  /** The state, and the numbers of saved, adopted, expired and known sessions come first. */
  private String report() throws Exception {
    List<String> lines = Files.readAllLines(work.resolve("report"));
    return lines.get(lines.size() - 1).replaceAll("\t+", " ");
  }

  @Test
  void importFromPlainTomcatKeepsLoginTimestampsAndSerializableAttributes() throws Exception {
    Logs logs = new Logs();
    plain.set(user, "bad", new ArrayList<>(List.of(new Object())));
    plain.use(user, session -> session.setMaxInactiveInterval(600));
    long createdMs = System.currentTimeMillis() - 100_000;
    manager.findSession(user.id()).setCreationTime(createdMs);
    save();
    adopt(FILES);
    assertEquals("ended 1 1 0 0 packed 1 \"bad\" (java.util.ArrayList)", report());
    assertEquals(1, logs.with("SM_TOMCAT_LEFT_OUT").size());
    for (String each : FILES) assertFalse(Files.exists(work.resolve(each)), each);

    Server other = site.start();
    long leftMs = Long.parseLong(other.sidecar.ask("PTTL", site.keyOf(user)).toString());
    assertTrue(leftMs > 0 && leftMs < 550_000, leftMs + " ms");
    assertEquals("ada [tea]", other.who(user) + " " + other.get(user, "cart"));
    Server.Code facts =
        (request, response) ->
            List.of(
                request.getAuthType(),
                request.getSession().getCreationTime(),
                request.getSession().getMaxInactiveInterval());
    assertEquals("[FORM, " + createdMs + ", 600]", other.serve(user, facts).toString());
  }

  @Test
  void importSkipsExpiredAndInvalidatedSessions() throws Exception {
    Browser idle = plain.logIn("bob");
    // Unlike the login, this returns when Tomcat has noted the request's time.
    plain.get(idle, "cart");
    manager.findSession(idle.id()).setCreationTime(1);
    save();
    Server first = adopt(FILES);
    assertEquals("ended 2 1 1 0 packed", report());
    first.use(user.copy(), session -> session.invalidate());
    Server second = adopt(FILES);
    assertEquals("ended 2 0 1 1 packed", report());
    assertEquals("nobody nobody", second.who(user) + " " + second.who(idle));
  }

  @Test
  void importsTomcatsSessionFileAloneAndKeepsItIfItIsCorrupt() throws Exception {
    save();
    assertEquals("ada", adopt(FILES.subList(0, 1)).who(user));
    assertEquals("ended 1 1 0 0 plain", report());
    Files.writeString(saved.resolve(FILES.get(0)), "broken");
    adopt(FILES);
    assertTrue(report().contains("StreamCorruptedException"), report());
    assertTrue(Files.exists(work.resolve(FILES.get(0))));
  }

  @Test
  void exportSerializesEachAttributeOnceIfTomcatsSessionFileIsIntact() throws Exception {
    List<String> writes = new ArrayList<>();
    plain.set(user, "upload", new Probe(() -> writes.add("written")));
    plain.set(user, "error", new NotSerializableException());
    plain.set(user, "lock", new Object());
    save();
    assertEquals(1, writes.size());
    Server server = adopt(FILES);
    assertEquals("ended 1 1 0 0 packed 1 \"lock\" (java.lang.Object)", report());
    assertEquals("ada [tea]", server.who(user) + " " + server.get(user, "cart"));
  }

  @Test
  void exportFinishesTomcatsSessionFileBeforeSerializingAnAttributeAgain() throws Exception {
    File first = saved.resolve(FILES.get(0)).toFile();
    List<Long> sizes = new ArrayList<>();
    plain.set(user, "upload", new Probe(() -> sizes.add(first.length())));
    plain.set(user, "bad", List.of(new Object()));
    save();
    assertEquals(List.of(first.length()), sizes.subList(1, sizes.size()));
  }

  @Test
  void plainTomcatCanLoadTheExportedSessionFile() throws Exception {
    List<Object> cart = new ArrayList<>();
    cart.addAll(List.of("tea", new Probe(() -> cart.set(0, "spent"))));
    plain.set(user, "cart", cart);
    plain.set(user, "same", cart);
    save();
    assertEquals(List.of(), plain.ended);

    manager.setPathname(saved.resolve(FILES.get(0)).toString());
    manager.load();
    var loaded = manager.findSession(user.id()).getSession();
    assertEquals("tea", ((List<?>) loaded.getAttribute("cart")).get(0));
    assertSame(loaded.getAttribute("cart"), loaded.getAttribute("same"));
  }

  @Test
  void listenersGetSessionDestroyedIfNoSessionFileCanBeWritten() throws Exception {
    for (String each : FILES) Files.createDirectories(saved.resolve(each).resolve("taken"));
    save();
    assertEquals(List.of(user.id()), plain.ended);
  }

  @Test
  void cancelledExportRestoresTheManagersSettingsAndWritesNoFile() throws Exception {
    new SaveOnStop(plain.tomcat.getServer(), List.of(manager)).close();
    assertFalse(manager.getPersistAuthentication());
    plain.tomcat.getService().stop();
    for (String each : FILES) assertFalse(Files.exists(saved.resolve(each)), each);
  }
}
