package sessionmesh.tomcat;

import java.lang.reflect.Field;
import org.apache.catalina.Engine;
import org.apache.catalina.Pipeline;
import org.apache.catalina.Valve;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.core.StandardPipeline;
import sessionmesh.tomcat.internal.drain.DrainValve;
import sessionmesh.tomcat.internal.drain.ServerReadiness;
import sessionmesh.tomcat.internal.drain.UserTraffic;
import sessionmesh.tomcat.internal.jvm.Unchecked;
import sessionmesh.tomcat.internal.release.AnswerCounter;
import sessionmesh.tomcat.internal.request.Exchange;

/**
 * Binds each request to its thread, so that the Manager can find the current request, and saves the
 * request's sessions at the end. It runs before the Engine's own valves, because valves, request
 * listeners and error pages use sessions outside of the application's pipeline.
 *
 * <p>{@link MeshManager} installs this valve, so it needs no configuration. It has no effect on a
 * request that uses no session of the mesh.
 */
public final class EntryValve implements Valve {
  private final UserTraffic users;
  private volatile Valve next;

  private EntryValve(UserTraffic users) {
    this.users = users;
  }

  /** Puts a DrainValve and an EntryValve first in the Engine's pipeline, unless that is done. */
  static synchronized void install(Engine engine) throws ReflectiveOperationException {
    Pipeline pipeline = engine.getPipeline();
    if (pipeline.getFirst() instanceof DrainValve) return;
    // Pipeline has no method to insert a valve first, and removing the other valves would destroy
    // them. So set its private field.
    Field first = StandardPipeline.class.getDeclaredField("first");
    first.setAccessible(true);
    // This can add the ReadinessValve to the pipeline, so call it before getFirst().
    EntryValve valve = new EntryValve(ServerReadiness.of(engine).users);
    DrainValve drain = new DrainValve(engine, valve);
    valve.setNext(pipeline.getFirst());
    first.set(pipeline, drain);
  }

  @Override
  public void invoke(Request request, Response response) {
    Request outerRequest = Exchange.bindToThread(request);
    try {
      invokeNext(request, response);
    } finally {
      Exchange exchange = Exchange.current();
      if (exchange != null) exchange.gate.onThreadLeft();
      Exchange.bindToThread(outerRequest);
    }
  }

  private void invokeNext(Request request, Response response) {
    try {
      next.invoke(request, response);
    } catch (MeshUnavailableException error) {
      Exchange.currentOrCreate().fail(error);
    } catch (Exception error) {
      Exchange exchange = Exchange.current();
      if (exchange == null || exchange.failure.error() != error) throw Unchecked.rethrow(error);
    }
    Exchange exchange = Exchange.current();
    if (exchange == null) return;
    exchange.gate.onEngineReturned();
    String sessionId = AnswerCounter.liveSessionOf(request, exchange);
    users.onAnswer(request, sessionId);
    AnswerCounter.onAnswer(request, sessionId);
  }

  @Override
  public Valve getNext() {
    return next;
  }

  @Override
  public void setNext(Valve next) {
    this.next = next;
  }

  @Override
  public void backgroundProcess() {}

  @Override
  public boolean isAsyncSupported() {
    return true;
  }
}
