package sessionmesh.tomcat.embedded.history;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Patience;
import sessionmesh.tomcat.embedded.Server;

/** A request that has left the browser, and arrives while another one waits for the mesh. */
final class Delay {
  final Click click;

  /** The request in whose steps it arrives. */
  final String awaited;

  /** Whether it has arrived during a write. */
  volatile boolean isInside;

  private final Browser user;

  Delay(Click click, Browser user, String awaited) {
    this.click = click;
    this.user = user.copy();
    this.awaited = awaited;
  }

  /** That write waits until the request has got its session, or waits for it. */
  void arriveAtWrite(int number, List<Machine> machines) {
    AtomicInteger writes = new AtomicInteger();
    for (Machine each : machines) {
      each.link.beforeChunk(
          chunk -> {
            boolean isWrite = chunk.contains("MESH.SAVE") || chunk.contains("MESH.DESTROY");
            if (!isWrite || writes.incrementAndGet() != number) return;
            isInside = true;
            arrive();
            Patience.until("it has arrived", () -> click.hasResult() || Server.waitingCount() > 0);
          });
    }
  }

  void arrive() throws Exception {
    click.open("/", user);
  }
}
