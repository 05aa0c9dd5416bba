package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.security.Principal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.servlet.http.HttpSessionActivationListener;
import javax.servlet.http.HttpSessionEvent;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Logs;

/** The warnings about values that can be saved, but do not arrive whole on another Tomcat. */
@ExtendWith(Cleanup.class)
class EntitiesTest {
  private static final String LOST = "SM_TOMCAT_FIELD_LOST";
  private static final String UNREADABLE = "SM_TOMCAT_READ_BACK";
  private static final ThreadLocal<String> TENANT = new ThreadLocal<>();

  private final Site site =
      new Site(manager -> manager.setAllow("sessionmesh.tomcat.embedded java.lang.invoke"));
  private final Browser user = new Browser();
  private final Logs logs = new Logs();

  @Retention(RetentionPolicy.RUNTIME)
  @interface MappedSuperclass {}

  @Retention(RetentionPolicy.RUNTIME)
  @interface EmbeddedId {}

  @Retention(RetentionPolicy.RUNTIME)
  @interface Id {}

  static class Base {
    Long id;

    Base withId() {
      id = 42L;
      return this;
    }

    @Override
    public String toString() {
      return "#" + id;
    }
  }

  static class Customer extends Base implements Serializable {}

  static class SelfWriting extends Customer {
    private void writeObject(ObjectOutputStream out) throws IOException {
      out.writeLong(id);
    }

    private void readObject(ObjectInputStream in) throws IOException {
      id = in.readLong();
    }
  }

  @MappedSuperclass
  static class Audited<K> {
    static int count;
    final long loadedAt = System.nanoTime();
    transient int hash;
    Object helper = new Object();
    @EmbeddedId K key;
    String author;
  }

  static class Order extends Audited<String> implements Serializable {}

  /** What Kotlin compiles from {@code @Id val id} and {@code @get:Id val number}. */
  static class Numbered {
    @Id private final long id;
    private final long number;

    Numbered() {
      this(0);
    }

    Numbered(long id) {
      this.id = id;
      number = id;
    }

    @Id
    long getNumber() {
      return number;
    }

    @Override
    public String toString() {
      return "#" + id;
    }
  }

  static class Invoice extends Numbered implements Serializable {
    Invoice() {
      super(42);
    }
  }

  /** Its parts lead back to it. A cycle that is entered at one of these parts cannot be read. */
  static class View implements Serializable {
    final Runnable onClick = (Runnable & Serializable) this::toString;
    final List<Object> rows = Stream.<Object>of(this).toList();
  }

  /** Like the collections of Kotlin and Guava, it is written as another object. */
  static class Wrapper implements Serializable {
    private static final class Written implements Serializable {
      final Child child;

      Written(Child child) {
        this.child = child;
      }

      private Object readResolve() {
        return new Wrapper();
      }
    }

    private Object writeReplace() {
      return new Written(new Child(this));
    }
  }

  static class Child implements Serializable {
    final Wrapper parent;

    Child(Wrapper parent) {
      this.parent = parent;
    }
  }

  static class Paged {
    final String id = "paged";
    int pageSize = 20;
  }

  static class Bean extends Paged implements Serializable {}

  static class Sized {
    final int size;

    Sized(int size) {
      this.size = size;
    }
  }

  static class Box extends Sized implements Serializable {
    Box() {
      super(1);
    }
  }

  static class Member implements Serializable, Comparable<Member> {
    Object group;
    String name = "bob";

    static Member in(Function<Member, Object> groupOf) {
      Member member = new Member();
      member.group = groupOf.apply(member);
      return member;
    }

    @Override
    public int hashCode() {
      return name.hashCode();
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Member member && name.equals(member.name);
    }

    @Override
    public int compareTo(Member other) {
      return name.compareTo(other.name);
    }
  }

  /** Without a request, it fails inside {@code String.compareTo}. */
  static class NeedsRequest implements Serializable {
    private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
      in.defaultReadObject();
      if ("shop".compareTo(TENANT.get()) != 0) throw new IOException("another tenant");
    }
  }

  static class Packing implements Serializable, HttpSessionActivationListener {
    Object dropped = new Customer();
    Object kept = new Order();

    @Override
    public void sessionWillPassivate(HttpSessionEvent event) {
      dropped = null;
    }
  }

  private record Account(Object entity) implements Principal, Serializable {
    @Override
    public String getName() {
      return "ada";
    }
  }

  @Test
  void fieldOfANonSerializableSuperclassIsLoggedOncePerClassBeforeAnyFailover() throws Exception {
    Server one = site.start();
    for (String name : List.of("team", "team", "other")) {
      assertEquals("ok", one.set(user, name, List.of(new Customer().withId())).toString());
    }
    assertLoggedOnce(LOST, "\"team\"", "$Customer", "$Base.id", "Make that superclass");
    assertEquals("[#42]", one.get(user, "team"));
    assertEquals("[#null]", site.start().get(user, "team"));
  }

  @Test
  void lostFieldWarningListsOnlyDataFieldsOfAMappedSuperclass() throws Exception {
    site.start().set(user, "order", new Order());
    String base = Audited.class.getName();
    assertLoggedOnce(LOST, "(" + base + ".key, " + base + ".author)");
  }

  @Test
  void inheritedKeyIsLoggedEvenIfItIsFinalOrAnnotatedOnItsGetter() throws Exception {
    site.start().set(user, "invoice", new Invoice());
    assertLoggedOnce(LOST, "$Numbered.id", "$Numbered.number");
    assertEquals("#0", site.start().get(user, "invoice"));
  }

  @Test
  void activationListenerIsCheckedForLostFieldsAfterPassivation() throws Exception {
    site.start().set(user, "view", new Packing());
    assertLoggedOnce(LOST, "\"view\"", "$Order");
  }

  @Test
  void entitiesInsideAPrincipalGetSerializationWarningsToo() throws Exception {
    Server one = site.start();
    Account account = new Account(List.of(new Customer(), Member.in(EntitiesTest::hashSetOf)));
    one.use(user, session -> one.manager().findSession(session.getId()).setPrincipal(account));
    assertLoggedOnce(LOST, "(principal)", "$Base.id");
    assertLoggedOnce(UNREADABLE, "(principal)", "$Member.hashCode");
    assertEquals("ada", one.who(user));
  }

  static Stream<Arguments> unreadableValues() {
    String hashCode = "$Member.hashCode throws java.lang.NullPointerException";
    return Stream.of(
        Arguments.of(List.of(new Box()), "$Box has no valid constructor"),
        Arguments.of(new View().onClick, "$View.onClick"),
        Arguments.of(new View().rows, "$View.rows"),
        Arguments.of(new Wrapper(), "$Child.parent"),
        Arguments.of(Member.in(EntitiesTest::hashSetOf), "because name is null"),
        Arguments.of(Member.in(each -> hashSetOf(List.of(each))), hashCode),
        Arguments.of(Member.in(each -> new Hashtable<>(Map.of(each, 1))), hashCode),
        Arguments.of(Member.in(each -> new ConcurrentHashMap<>(Map.of(each, 1))), hashCode),
        Arguments.of(Member.in(each -> Set.of(each, 1, 2)), hashCode),
        Arguments.of(
            Member.in(each -> new PriorityQueue<>(List.of(each, each))), "$Member.compareTo"));
  }

  @ParameterizedTest
  @MethodSource("unreadableValues")
  void valueThatCannotBeDeserializedIsLoggedOnce(Object value, String reason) throws Exception {
    Server one = site.start();
    assertEquals("ok", one.set(user, "x", value).toString());
    one.set(new Browser(), "x", value);
    assertLoggedOnce(UNREADABLE, "\"x\"", reason);
    assertEquals(value.toString(), one.get(user, "x"));
    assertEquals("null", site.start().get(user, "x"));
  }

  @Test
  void valuesThatSurviveAFailoverGetNoWarning() throws Exception {
    List<Object> values =
        List.of(
            new SelfWriting().withId(),
            new Bean(),
            new View(),
            Customer.class,
            Member.in(List::of),
            hashSetOf(new NeedsRequest()));
    site.start().set(user, "x", new ArrayList<>(values));
    Server.Code first =
        (request, response) -> {
          TENANT.set("shop");
          return ((List<?>) request.getSession().getAttribute("x")).get(0);
        };
    assertEquals("#42", site.start().serve(user, first).toString());
    assertEquals(List.of(), logs.with(LOST));
    assertEquals(List.of(), logs.with(UNREADABLE));
  }

  private static Object hashSetOf(Object element) {
    return new HashSet<>(List.of(element));
  }

  private void assertLoggedOnce(String code, String... parts) {
    List<String> lines = logs.with(code);
    assertEquals(1, lines.size(), lines.toString());
    for (String part : parts) assertTrue(lines.get(0).contains(part), lines.get(0));
  }
}
