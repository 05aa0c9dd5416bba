package probe;

import jakarta.servlet.http.HttpSessionActivationListener;
import jakarta.servlet.http.HttpSessionBindingEvent;
import jakarta.servlet.http.HttpSessionBindingListener;
import jakarta.servlet.http.HttpSessionEvent;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.Vector;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;

/** What applications put into sessions. */
@SuppressWarnings("serial")
final class Values {
  /** Has no hashCode, so each copy of a map of them has another order. */
  static final class Product implements Serializable {
    final int number;

    Product(int number) {
      this.number = number;
    }
  }

  /** Only its packed state is serialized, and it cannot be used while it is packed. */
  static final class Letter implements Serializable, HttpSessionActivationListener {
    private static final long serialVersionUID = 1L;

    transient StringBuilder text = new StringBuilder();
    private String packed;

    /** Differs with the copy that packs, as the order of a hash table would. */
    int packedBy;

    @Override
    public synchronized void sessionWillPassivate(HttpSessionEvent event) {
      packed = text.toString();
      packedBy = System.identityHashCode(this);
      text = null;
    }

    @Override
    public void sessionDidActivate(HttpSessionEvent event) {
      text = new StringBuilder(packed == null ? "" : packed);
      packed = null;
    }

    @Override
    public String toString() {
      return "letter:" + text;
    }
  }

  static class Seat implements HttpSessionBindingListener {
    @Override
    public void valueUnbound(HttpSessionBindingEvent event) {
      Events.note(event.getSession(), "unbound");
    }

    @Override
    public String toString() {
      return "seat";
    }
  }

  static final class SharedSeat extends Seat implements Serializable {}

  /** Counts users online by being bound. */
  static final class Ticket implements HttpSessionBindingListener, Serializable {
    private static final long serialVersionUID = 1L;

    @Override
    public void valueBound(HttpSessionBindingEvent event) {
      Events.note(event.getSession(), "in");
    }

    @Override
    public void valueUnbound(HttpSessionBindingEvent event) {
      Events.note(event.getSession(), "out");
    }
  }

  /** Shows how often any copy was serialized. */
  static final class Rows implements Serializable {
    private static final AtomicInteger WRITES = new AtomicInteger();

    final byte[] data = new byte[100_000];

    private void writeObject(ObjectOutputStream out) throws IOException {
      WRITES.incrementAndGet();
      out.defaultWriteObject();
    }

    @Override
    public String toString() {
      return WRITES.toString();
    }
  }

  /** Needs the lock of the catalog to be written. */
  static final class Priced implements Serializable {
    static final Object CATALOG = new Object();

    private void writeObject(ObjectOutputStream out) throws IOException {
      synchronized (CATALOG) {
        out.defaultWriteObject();
      }
    }

    @Override
    public String toString() {
      return "priced";
    }
  }

  interface Service {}

  static final class Handler implements InvocationHandler, Serializable {
    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) {
      return "service";
    }
  }

  private Values() {}

  static Object of(String kind) throws IOException {
    switch (kind) {
      case "cart":
        Map<Product, Integer> cart = new HashMap<>();
        while (cart.size() < 20) cart.put(new Product(cart.size()), 1);
        return cart;
      case "list":
        return new ArrayList<>();
      case "vector":
        return new Vector<>();
      case "synchronized":
        return Collections.synchronizedList(new ArrayList<>());
      case "lists":
        return Collections.synchronizedMap(new HashMap<>(Map.of("inner", new Vector<>())));
      case "lock":
        return new ReentrantLock();
      case "ticket":
        return new Ticket();
      case "rows":
        return new Rows();
      case "9MB":
        return new byte[9_000_000];
      case "17MB":
        return new byte[17_000_000];
      case "letter":
        Letter letter = new Letter();
        letter.text.append("dear");
        return letter;
      case "seat":
        return new SharedSeat();
      case "unserializable":
        return new Seat();
      case "nested":
        return new ArrayList<>(List.of(new Seat()));
      case "primitive":
        return new ArrayList<>(List.of(int.class, void.class, long[].class));
      case "proxy":
        ClassLoader loader = Service.class.getClassLoader();
        return Proxy.newProxyInstance(loader, new Class<?>[] {Service.class}, new Handler());
      case "lambda":
        TreeSet<String> sorted =
            new TreeSet<>((Comparator<String> & Serializable) (a, b) -> b.compareTo(a));
        sorted.addAll(List.of("a", "b"));
        return sorted;
      case "url":
        return new URL("file:/shop");
      case "deep":
        Object nested = "core";
        for (int depth = 0; depth < 1_100; depth++) nested = new Object[] {nested};
        return nested;
      default:
        return kind;
    }
  }
}
