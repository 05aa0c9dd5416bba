package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.io.Serializable;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import javax.servlet.http.HttpSession;
import javax.servlet.http.HttpSessionActivationListener;
import javax.servlet.http.HttpSessionEvent;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Gate;
import sessionmesh.kit.Logs;
import sessionmesh.kit.Task;

/** The calls that an activation listener gets, and the warnings about costly or broken values. */
@ExtendWith(Cleanup.class)
class PackingTest {
  private static final AtomicReference<Consumer<HttpSession>> ON_PASSIVATE =
      new AtomicReference<>();

  private final Site site = new Site();
  private final Browser user = new Browser();

  /** Its text travels only if it is packed. */
  private static final class Note implements HttpSessionActivationListener, Serializable {
    static final AtomicInteger ACTIVATIONS = new AtomicInteger();

    private transient volatile String text = "tea";
    private String packed;

    @Override
    public void sessionWillPassivate(HttpSessionEvent event) {
      packed = text;
      text = null;
      Optional.ofNullable(ON_PASSIVATE.getAndSet(null))
          .ifPresent(hook -> hook.accept(event.getSession()));
    }

    @Override
    public void sessionDidActivate(HttpSessionEvent event) {
      ACTIVATIONS.incrementAndGet();
      text = packed;
      packed = null;
    }

    @Override
    public String toString() {
      return String.valueOf(text);
    }
  }

  @Test
  void attributeIsPassivatedOnlyWhenTheLastRequestUsingItEnds() throws Exception {
    Server one = site.start();
    one.set(user, "note", new Note());
    Gate gate = new Gate();
    Task<Browser.Page> slow =
        one.begin(
            user,
            "/",
            gate,
            (request, response) -> {
              Note note = (Note) request.getSession().getAttribute("note");
              gate.pass();
              return note;
            });
    ON_PASSIVATE.set(session -> {});
    one.use(user, session -> ((Note) session.getAttribute("note")).text = "coffee");
    assertNotNull(ON_PASSIVATE.getAndSet(null));
    gate.open();
    assertEquals("coffee", slow.result().toString());
    assertEquals("coffee", site.start().get(user, "note"));
  }

  @Test
  void requestWaitsWhileAnAttributeIsPassivated() throws Exception {
    Server server = site.start();
    server.set(user, "note", new Note());
    AtomicReference<Task<String>> second = new AtomicReference<>();
    ON_PASSIVATE.set(
        session -> {
          session.getAttribute("note");
          second.set(Task.call(() -> server.get(user, "note")));
          second.get().assertWaits(200);
        });
    assertEquals("tea", server.get(user, "note"));
    assertEquals("tea", second.get().result());
  }

  @Test
  void activationCallbackSeesItsAttributeAndTheWebappClassLoaderAndCausesNoSave() throws Exception {
    site.start().set(user, "note", new Note());
    Server two = site.start();
    List<Object> seen = new CopyOnWriteArrayList<>();
    ON_PASSIVATE.set(
        session ->
            seen.addAll(
                List.of(
                    session.getAttribute("note"), Thread.currentThread().getContextClassLoader())));
    ClassLoader outer = Thread.currentThread().getContextClassLoader();
    Note.ACTIVATIONS.set(0);
    Object note = two.manager().findSession(user.id()).getSession().getAttribute("note");
    assertEquals(2, Note.ACTIVATIONS.get());
    assertEquals(List.of(note, two.context("").getLoader().getClassLoader()), seen);
    assertSame(outer, Thread.currentThread().getContextClassLoader());
    assertEquals("tea", two.get(user, "note"));
    assertEquals(0, two.manager().getSaves());
  }

  @Test
  void attributeIsSavedAndTheErrorLoggedIfSessionWillPassivateThrows() throws Exception {
    Logs logs = new Logs();
    ON_PASSIVATE.set(
        session -> {
          throw new IllegalStateException("broken");
        });
    site.start().set(user, "note", new Note());
    assertEquals(1, logs.with("SM_TOMCAT_LISTENER").size());
    assertEquals("tea", site.start().get(user, "note"));
  }

  @Test
  void warnsWhenALargeUnchangedAttributeIsSerializedToDetectChanges() throws Exception {
    Logs logs = new Logs();
    Server server = site.start();
    server.set(user, "rows", new byte[50_000]);
    assertEquals(List.of(), logs.with("SM_TOMCAT_ATTRIBUTE_COST"));
    server.get(user, "rows");
    assertEquals(1, logs.with("SM_TOMCAT_ATTRIBUTE_COST").size());
  }

  @Test
  void undeserializableValueIsHiddenAndCountedButNotDeleted() throws Exception {
    Server one = site.start();
    Server two = site.start(manager -> manager.setAllow(""));
    one.set(user, "note", new Note());
    two.use(user, session -> assertFalse(session.getAttributeNames().hasMoreElements()));
    assertEquals(1, two.manager().getUnreadableValues());
    assertEquals("tea", one.get(user, "note"));
  }
}
