package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static sessionmesh.kit.Patience.until;

import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import javax.servlet.AsyncContext;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Link;
import sessionmesh.kit.Sidecar;
import sessionmesh.kit.Task;

/** A save fails while an asynchronous request that has read the same object is open. */
@ExtendWith(Cleanup.class)
class OpenStreamTest {
  private final Site site = new Site();
  private final AtomicReference<AsyncContext> stream = new AtomicReference<>();
  private Link link;
  private Server server;
  private Browser user;
  private Task<Browser.Page> streaming;
  private List<String> streamsCart;

  @BeforeEach
  void start() throws Exception {
    link = Link.to(Sidecar.shared(0).port);
    server = site.start(Site.behind(link, "fail").andThen(it -> it.setUnserializable("fail")));
    user = Carts.shopperOn(server);
  }

  private void openStream(boolean flushes) throws Exception {
    Server.Code code =
        (request, response) -> {
          streamsCart = Carts.cartOf(request);
          AsyncContext async = request.startAsync();
          async.setTimeout(0);
          if (flushes) response.flushBuffer();
          stream.set(async);
          return null;
        };
    streaming = Task.call(() -> server.serve(user, code));
    until("it is idle", () -> stream.get() != null && !Server.isAnotherThreadServing());
  }

  private int closeStream() throws Exception {
    stream.get().complete();
    return streaming.result().status();
  }

  private void failToAddAnItem() throws Exception {
    Server.Code adding =
        (request, response) -> {
          Carts.cartOf(request).add("failed");
          link.cut();
          return "ok";
        };
    assertEquals(503, server.serve(user, adding).status());
    link.leadTo(Sidecar.shared(0).port);
    until("the sidecar is back", server.manager()::isSidecarReady);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @SuppressWarnings("unchecked") // reason: the item of another type is the subject
  void unserializableItemFailsOnlyItsOwnRequest(boolean flushes) throws Exception {
    openStream(flushes);
    Server.Use odd = session -> ((List<Object>) session.getAttribute("cart")).add(new Object());
    assertEquals(500, server.use(user, odd).status());
    assertEquals("[next]", server.serve(user, Carts.adding("next")).toString());
    assertEquals(200, closeStream());
  }

  @Test
  void streamDoesNotSaveAFailedChangeWhenItEnds() throws Exception {
    openStream(true);
    failToAddAnItem();
    assertEquals(200, closeStream());
    assertEquals("[]", server.get(user, "cart"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void failedChangeDoesNotOverwriteALaterOne(boolean flushes) throws Exception {
    openStream(flushes);
    failToAddAnItem();
    assertEquals("[next]", server.serve(user, Carts.adding("next")).toString());
    assertEquals(200, closeStream());
    assertEquals("[next]", server.get(user, "cart"));
  }

  @Test
  void asynchronousWorkKeepsItsOwnChange() throws Exception {
    openStream(false);
    streamsCart.add("own");
    failToAddAnItem();
    assertEquals(200, closeStream());
    assertEquals("[own, failed]", server.get(user, "cart"));
  }
}
