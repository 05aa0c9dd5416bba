package sessionmesh.tomcat.internal.keep;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.NotSerializableException;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.Principal;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.Vector;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import javax.servlet.http.HttpSession;
import javax.servlet.http.HttpSessionActivationListener;
import javax.servlet.http.HttpSessionEvent;
import org.apache.catalina.core.StandardContext;
import org.apache.catalina.session.StandardManager;
import org.apache.catalina.session.StandardSession;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sessionmesh.collections.MeshCollections;
import sessionmesh.tomcat.internal.attribute.SerializationProbe;

/** The survey and the second file, on the sessions of Tomcat's own Manager. */
class KeepTest {
  private static final ClassLoader LOADER = Thread.currentThread().getContextClassLoader();
  private final StandardManager manager = new StandardManager();
  private Path plain;

  static class Base {
    final int size;

    Base(int size) {
      this.size = size;
    }
  }

  static class Child extends Base implements Serializable {
    private static final long serialVersionUID = 1L;

    Child() {
      super(1);
    }
  }

  static class Entity {
    Long id;
  }

  static class Customer extends Entity implements Serializable {
    private static final long serialVersionUID = 1L;
  }

  private record Account(Customer customer) implements Principal, Serializable {
    @Override
    public String getName() {
      return "ada";
    }
  }

  static class Throwing implements Serializable {
    private static final long serialVersionUID = 1L;

    private void writeObject(ObjectOutputStream out) throws IOException {
      out.defaultWriteObject();
      throw new IllegalStateException("a secret");
    }
  }

  static class Tolerant implements Serializable {
    private static final long serialVersionUID = 1L;

    private void writeObject(ObjectOutputStream out) throws IOException {
      try {
        out.writeObject(new Object());
      } catch (NotSerializableException expected) {
        out.writeObject(null);
      }
    }
  }

  static class Locking implements Serializable {
    private static final long serialVersionUID = 1L;
    final Serializable inner = new Vector<>();

    private synchronized void writeObject(ObjectOutputStream out) throws IOException {
      out.defaultWriteObject();
    }
  }

  static class Cleaning implements Serializable, HttpSessionActivationListener {
    private static final long serialVersionUID = 1L;
    boolean hasCleaned;

    @Override
    public void sessionWillPassivate(HttpSessionEvent event) {
      hasCleaned = true;
    }
  }

  static class Bean implements Serializable {
    private static final long serialVersionUID = 1L;
    final transient Object cached;
    final Object part;

    Bean(Object part) {
      cached = part;
      this.part = part;
    }
  }

  static class SubBean extends Bean {
    private static final long serialVersionUID = 1L;

    SubBean(Object part) {
      super(part);
    }
  }

  @BeforeEach
  void setUp(@TempDir Path folder) {
    StandardContext context = new StandardContext();
    context.setName("/shop");
    manager.setContext(context);
    plain = folder.resolve("SESSIONS.ser");
    manager.setPathname(plain.toString());
  }

  private StandardSession add(String name, Object value) {
    StandardSession session =
        (StandardSession) manager.createSession("id" + manager.getActiveSessions());
    session.setAttribute("user", "ada");
    session.setAttribute(name, value);
    return session;
  }

  private static Object deep(int levels) {
    Object[] chain = {};
    for (int level = 0; level < levels; level++) chain = new Object[] {chain};
    return chain;
  }

  private Survey survey() {
    Survey survey = new Survey(manager, LOADER, () -> false);
    survey.run();
    return survey;
  }

  private String findings() {
    Map<String, String> all = new TreeMap<>();
    survey()
        .findings
        .forEach(
            (each, count) ->
                all.put(
                    each.get(1),
                    count + " " + each.get(0) + " " + each.get(3).replaceAll(".*[.$]", "")));
    return all.toString();
  }

  private void stop() {
    new SessionUnloader(manager, plain).run();
  }

  @Test
  void surveyReportsExcessiveNestingButNotALongFlatArray() {
    add("a", deep(1_001));
    add("b", IntStream.range(0, 5_000).boxed().toArray());
    assertEquals("{a=1 NESTED Object;}", findings());
  }

  /** On a busy machine, the survey's own deadline for a value would come first. */
  @Test
  void trialSerializationStopsAtTheObjectLimit() {
    SerializationProbe trial =
        new SerializationProbe(IntStream.range(0, 600_000).boxed().toArray());
    trial.run();
    assertEquals(SerializationProbe.Reason.MANY, trial.reason);
  }

  @Test
  void surveyReportsTheClassThatPreventsSerialization() {
    add("a", Arrays.asList(new Base(1)));
    add("b", Arrays.asList(new Child()));
    add("c", Arrays.asList(new Tolerant[0], new Throwing()));
    add("d", deep(100_000));
    add("e", new byte[5 << 20]).setAttribute("f", new byte[4 << 20]);
    assertEquals(
        "{a=1 UNSERIALIZABLE Base, b=1 CONSTRUCTOR Child, c=1 THROWS Throwing, d=1 DEEP Object;, e=1 LARGE [B}",
        findings());
  }

  @Test
  void surveyReportsAnUnserializableElementOfASynchronizedList() {
    add("a", Collections.synchronizedList(Arrays.asList(new Base(1))));
    add("b", Collections.synchronizedList(Arrays.asList(new Vector<>())));
    assertEquals("{a=1 UNSERIALIZABLE Base}", findings());
  }

  @Test
  void surveyReportsAFieldOnlyIfItHoldsTheUnserializableObject() {
    add("a", Arrays.asList(new Bean("tea"), new SubBean(new Object())));
    add("b", Arrays.asList(new Bean("tea"), new Object()));
    Map<String, String> fields = new TreeMap<>();
    survey().findings.keySet().forEach(each -> fields.put(each.get(1), each.get(each.size() - 1)));
    assertEquals("{a=" + Bean.class.getName() + ".part, b=}", fields.toString());
  }

  @Test
  void theSurveyNamesACollectionOnceUnlessItsNameIsComputed() {
    HttpSession session = add("a", 1).getSession();
    for (String name : List.of("lines", "of-" + session.getId()))
      MeshCollections.list(session, name).addAll(List.of(new Bean(this), new Bean(this)));
    session.setAttribute("view", MeshCollections.list(session, "lines"));
    assertEquals(
        "{=1 UNSERIALIZABLE KeepTest, lines=1 UNSERIALIZABLE KeepTest, view=1 THROWS StoredView}",
        findings());
  }

  @Test
  void theSurveyNotesAnActivationListenerWithoutCallingIt() {
    Cleaning listener = new Cleaning();
    add("a", listener);
    assertEquals("{a=1 ACTIVATION Cleaning}", findings());
    assertFalse(listener.hasCleaned);
  }

  @Test
  void theSurveyNotesALostInheritedFieldInACollectionAndInAPrincipal() {
    add("a", Arrays.asList(new Customer(), new Customer()))
        .setPrincipal(new Account(new Customer()));
    assertEquals("{(principal)=1 INHERITED Customer, a=1 INHERITED Customer}", findings());
    survey()
        .findings
        .keySet()
        .forEach(each -> assertEquals(Entity.class.getName() + ".id", each.get(4)));
  }

  private record Product(String name, ZoneId zone, List<String> tags) implements Serializable {}

  @Test
  void surveyNamesAValueThatAnotherAttributeHolds() {
    List<Object> user = new ArrayList<>();
    add("user", user).setAttribute("cart", new Object[] {user});
    List<Object> names = Collections.synchronizedList(new ArrayList<>());
    add("names", names).setAttribute("form", new Object[] {names});
    add("equal", new ArrayList<>()).setAttribute("other", new Object[] {new ArrayList<>()});
    assertEquals("{names=1 SHARED form, user=1 SHARED cart}", findings());
  }

  @Test
  void surveyNamesNoConstantThatAnotherAttributeHolds() {
    List<Object> catalogue = new ArrayList<>();
    add("catalogue", catalogue);
    Product product = new Product("tea", ZoneOffset.UTC, List.of("hot"));
    for (Object each : List.of(catalogue, product, List.of(product), Collections.emptyList(), "a"))
      add("constant", each).setAttribute("cart", new Object[] {each});
    assertEquals("{}", findings());
  }

  @Test
  void surveyReportsNothingForShareableAttributes() {
    add("a", new Tolerant());
    add("b", Collections.synchronizedMap(Collections.singletonMap(TimeUnit.DAYS, new Vector<>())));
    add("org.apache.tomcat.websocket.server.WsHttpSessionBindingListener", new Object());
    assertEquals("{}", findings());
  }

  @Test
  void surveyReportsALockedValueAsBusyAndContinues() {
    Locking held = new Locking();
    for (int count = 0; count < 5; count++) add("a", held).setAttribute("b", new Base(1));
    add("c", new Locking());
    synchronized (held) {
      assertEquals("{a=5 BUSY Locking, b=5 UNSERIALIZABLE Base, c=1 LOCKS Vector}", findings());
    }
  }

  @Test
  void surveyRedactsDynamicallyBuiltAttributeNamesEvenOnASecondRun() {
    String ofCode = Base.class.getSimpleName() + ".KEY";
    for (int count = 0; count < 2; count++)
      add(ofCode, new Child()).setAttribute(String.join("@", "ada", "example.com"), new Base(1));
    survey();
    assertEquals("{=2 UNSERIALIZABLE Base, Base.KEY=2 CONSTRUCTOR Child}", findings());
  }

  @Test
  void theSurveyNeitherRenewsNorEndsAnOverdueSession() {
    StandardSession session = add("a", "tea");
    session.setCreationTime(1);
    assertEquals(1, survey().sizes.size());
    assertEquals(1, session.getThisAccessedTimeInternal());
    assertEquals(1, manager.getActiveSessions());
  }

  @Test
  void surveyReportsAtMostFiftyFindings() {
    for (int count = 0; count < 60; count++) add(("bean" + count).intern(), new Object());
    assertEquals(50, survey().findings.size());
    assertTrue(survey().isTruncated);
  }

  @Test
  void exportOmitsAnUnserializableAttributeAndKeepsTheRestOfTheSession() throws Exception {
    Map<String, String> types = new TreeMap<>();
    for (Object bad :
        Arrays.asList(
            new Base(1), Arrays.asList(new Base(1)), new Child(), new Throwing(), deep(100_000))) {
      StandardSession session = add("cart", bad);
      session.setCreationTime(System.currentTimeMillis() - 600_000);
      types.put(session.getId(), bad.getClass().getName());
    }
    stop();
    assertEquals(
        "rw-------",
        PosixFilePermissions.toString(
            Files.getPosixFilePermissions(SessionValuesFile.pathFor(plain))));
    try (SavedSessions all = new SavedSessions(plain, manager, LOADER)) {
      assertEquals(5, all.readCount());
      while (!types.isEmpty()) {
        SavedSession saved = all.next();
        assertEquals("ada", saved.getAttribute("user"));
        assertNull(saved.getAttribute("cart"));
        assertEquals(10, saved.getIdleTimeInternal() / 60_000);
        String type = types.remove(saved.getIdInternal());
        assertEquals(Collections.singleton("\"cart\" (" + type + ")"), saved.leftOut);
      }
    }
  }

  @Test
  void exportDetectsEachKindOfSerializationFailureOnItsOwn() throws Exception {
    for (Object bad :
        Arrays.asList(
            new Base(1), new Bean(new Base(1)), new Child(), new Throwing(), deep(100_000))) {
      add("cart", bad);
      stop();
      try (SavedSessions all = new SavedSessions(plain, manager, LOADER)) {
        assertEquals(1, all.readCount());
        SavedSession saved = all.next();
        assertEquals("ada", saved.getAttribute("user"));
        assertEquals("[\"cart\" (" + bad.getClass().getName() + ")]", saved.leftOut.toString());
      }
    }
  }

  @Test
  void fallbackSessionFileFromAnotherShutdownIsDeletedUnread() throws IOException {
    add("cart", "tea");
    stop();
    Files.setLastModifiedTime(plain, FileTime.fromMillis(0));
    assertUnused();
    add("cart", "tea");
    stop();
    FileTime time = Files.getLastModifiedTime(plain);
    Files.setLastModifiedTime(Files.write(plain, new byte[] {2}), time);
    assertUnused();
  }

  @Test
  void truncatedFallbackSessionFileIsDeletedUnread() throws IOException {
    Witness witness = new Witness(SessionValuesFile.pathFor(plain));
    add("cart", new Bean(new Base(1)));
    add("cart", Arrays.asList(new byte[100_000], witness));
    stop();
    assertTrue(witness.seen.length > 0);
    Files.write(witness.file, witness.seen);
    assertUnused();
  }

  /** Remembers what a file held when this value was last written. */
  static final class Witness implements Serializable {
    private static final long serialVersionUID = 1;
    final transient Path file;
    transient byte[] seen;

    Witness(Path file) {
      this.file = file;
    }

    private void writeObject(ObjectOutputStream out) throws IOException {
      out.defaultWriteObject();
      if (Files.exists(file)) seen = Files.readAllBytes(file);
    }
  }

  private void assertUnused() throws IOException {
    try (SavedSessions all = new SavedSessions(plain, manager, LOADER)) {
      assertFalse(all.hasValuesFile);
      assertFalse(Files.exists(SessionValuesFile.pathFor(plain)));
    }
  }
}
