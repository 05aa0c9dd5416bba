package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Vector;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.catalina.connector.CoyoteOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Gate;
import sessionmesh.kit.Patience;
import sessionmesh.kit.Task;

/** Which flushes save a change in place, and what a save of several objects waits for. */
@ExtendWith(Cleanup.class)
class FlushTest {
  /** A page's steps, and the count that the other Tomcat shows after the last one. */
  private static final String PAGES =
      """
      change flush | 1
      write change flush | 1
      write flush change write flush | 1
      write flush change get flush | 1
      write flush change set flush | 1
      write flush change close | 1
      big change flush | 1
      bigBuffer change flush | 1
      write flush change buffer flush | 1
      length write flush change flush | 1
      lock change write flush unlock flush | 1
      write flush change flush | 0
      """;

  private static final Lock LOCK = new ReentrantLock();
  private static final AtomicInteger PASSES = new AtomicInteger();

  private static final class Counter implements Serializable {
    int count;
    transient volatile Runnable onWrite;

    private Object writeReplace() {
      PASSES.incrementAndGet();
      if (onWrite != null) onWrite.run();
      LOCK.lock();
      LOCK.unlock();
      return this;
    }

    @Override
    public String toString() {
      return Integer.toString(count);
    }
  }

  private static final class Cart implements Serializable {
    final List<String> items = new Vector<>();

    synchronized void add() {
      items.add("tea");
    }

    private synchronized void writeObject(ObjectOutputStream out) throws IOException {
      out.defaultWriteObject();
    }
  }

  private final Site site = new Site();
  private final Browser user = new Browser();

  private static Server.Code page(String steps, Runnable atEnd) {
    return (request, response) -> {
      Counter counter = (Counter) request.getSession().getAttribute("x");
      CoyoteOutputStream out = (CoyoteOutputStream) response.getOutputStream();
      for (String step : steps.split(" ")) {
        switch (step) {
          case "change" -> counter.count++;
          case "get" -> request.getSession().getAttribute("x");
          case "set" -> request.getSession().setAttribute("x", counter);
          case "length" -> response.setContentLength(2);
          case "write" -> out.write('x');
          case "big" -> out.write(new byte[20_000]);
          case "buffer" -> out.write(ByteBuffer.allocate(1));
          case "bigBuffer" -> out.write(ByteBuffer.allocate(20_000));
          case "lock" -> LOCK.lock();
          case "unlock" -> LOCK.unlock();
          case "flush" -> out.flush();
          case "close" -> out.close();
          default -> throw new IllegalArgumentException(step);
        }
      }
      atEnd.run();
      if (steps.startsWith("length")) out.write('x');
      return null;
    };
  }

  @Test
  void flushSavesAMutatedAttributeUnlessItHasNothingNewToSend() throws Exception {
    Server one = site.start();
    Server two = site.start();
    StringBuilder seen = new StringBuilder();
    for (String line : PAGES.split("\n")) {
      String steps = line.split(" \\| ")[0];
      Gate gate = new Gate();
      one.set(user, "x", new Counter());
      Task<Browser.Page> page = one.begin(user, "/", gate, page(steps, gate::pass));
      seen.append(steps).append(" | ").append(two.get(user, "x")).append('\n');
      gate.open();
      page.result();
      assertEquals("1", two.get(user, "x"), steps);
    }
    assertEquals(PAGES, seen.toString());
  }

  @Test
  void repeatedFlushesSerializeAnAttributeOnlyTwice() throws Exception {
    Server server = site.start();
    server.set(user, "x", new Counter());
    PASSES.set(0);
    server.serve(user, page("write flush flush flush", () -> {}));
    assertEquals(2, PASSES.get());
  }

  @Test
  void lockedAttributeDoesNotDelaySavingTheOtherAttributes() throws Exception {
    Server one = site.start();
    Server two = site.start();
    List<List<String>> lists = List.of(new ArrayList<>(), new Vector<>(), new ArrayList<>());
    for (int at = 0; at < lists.size(); at++) one.set(user, "l" + at, lists.get(at));
    lists.forEach(each -> each.add("tea"));
    synchronized (lists.get(1)) {
      one.use(user, session -> List.of("l0", "l1", "l2").forEach(session::getAttribute));
      assertEquals("[tea][][tea]", two.get(user, "l0") + two.get(user, "l1") + two.get(user, "l2"));
    }
    Patience.untilEquals("[tea]", () -> two.get(user, "l1"));
  }

  @Test
  void aRequestThatBeginsDuringASaveDoesNotDeadlockWithIt() throws Exception {
    Server server = site.start();
    Counter slow = new Counter();
    Cart cart = new Cart();
    server.set(user, "slow", slow);
    server.set(user, "cart", cart);
    AtomicInteger step = new AtomicInteger();
    // At a Gate, the helper would count as locked, and leave the cart to another.
    slow.onWrite =
        () -> {
          step.compareAndSet(0, 1);
          while (step.get() == 1) Thread.yield();
        };
    Task<Browser.Page> reader =
        Task.call(
            () -> server.use(user, each -> List.of("slow", "cart").forEach(each::getAttribute)));
    Patience.until("the save has begun", () -> step.get() == 1);
    Server.Use writer =
        session -> {
          assertNotNull(session.getAttribute("cart"));
          synchronized (cart.items) {
            step.set(2);
            reader.result();
            cart.add();
          }
        };
    assertEquals("ok", server.use(user, writer).toString());
  }
}
