package sessionmesh.tomcat.internal.sidecar;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static sessionmesh.kit.Patience.until;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Link;
import sessionmesh.kit.Patience;
import sessionmesh.tomcat.internal.sidecar.TurnConnection.Answer;
import sessionmesh.tomcat.internal.sidecar.TurnConnection.Recall;

@ExtendWith(Cleanup.class)
class TurnConnectionTest {
  private final String prefix = UUID.randomUUID().toString();

  private TurnConnection start(int port, Consumer<Recall> onRecall) {
    Timeouts timeouts = new Timeouts(Patience.MS, Patience.MS, 0);
    TurnConnection connection =
        new TurnConnection(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), port), null, timeouts, prefix);
    connection.start("turns", "/shop", Patience.FOREVER_MS, onRecall);
    Cleanup.whenOver(connection::close);
    return connection;
  }

  private static Answer ask(TurnConnection connection) throws Exception {
    CompletableFuture<Answer> answer = new CompletableFuture<>();
    connection.ask("id", "note", answer::complete);
    return answer.get(Patience.MS, TimeUnit.MILLISECONDS);
  }

  @Test
  void threadAnswersAgainAfterAnError() throws Exception {
    int port = sessionmesh.kit.Sidecar.shared(0).port;
    AtomicInteger heardCount = new AtomicInteger();
    start(
        port,
        recall -> {
          if (heardCount.incrementAndGet() == 1) throw new OutOfMemoryError("expected by the test");
          recall.free();
        });
    TurnConnection asker = start(port, Recall::pass);
    until("the thread hears a second recall", () -> ask(asker) != null && heardCount.get() > 1);
    assertFalse(ask(asker).isOverdue);
  }

  @Test
  void questionsAreRefusedAtOnceBehindAProxyThatClosesEachConnection() throws Exception {
    TurnConnection connection = start(new Link().port(), Recall::pass);
    until("it gives up", () -> !connection.isUsable());
    assertNull(connection.ask("id", "note", answer -> {}));
  }
}
