package sessionmesh.tomcat;

import java.lang.reflect.Field;
import org.apache.catalina.Engine;
import org.apache.catalina.Pipeline;
import org.apache.catalina.Valve;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.core.StandardPipeline;
import sessionmesh.tomcat.internal.drain.DrainValve;
import sessionmesh.tomcat.internal.jvm.Unchecked;
import sessionmesh.tomcat.internal.request.Exchange;

/**
 * Lets the manager find the request that a thread works for. Valves, request listeners and error
 * pages use sessions outside of the application's pipeline, so this valve comes before all of the
 * Engine's own.
 *
 * <p>It does nothing to a request that uses no session of the mesh.
 */
public final class EntryValve implements Valve {
  private volatile Valve next;

  /** Adds one to the Engine, unless it has one. */
  static synchronized void install(Engine engine) throws ReflectiveOperationException {
    Pipeline pipeline = engine.getPipeline();
    if (pipeline.getFirst() instanceof DrainValve) return;
    // A pipeline can only append, and to take out the others would destroy them.
    Field first = StandardPipeline.class.getDeclaredField("first");
    first.setAccessible(true);
    EntryValve valve = new EntryValve();
    // This can add the valve of the readiness route, so it comes before the pipeline is read.
    DrainValve drain = new DrainValve(engine, valve);
    valve.setNext(pipeline.getFirst());
    first.set(pipeline, drain);
  }

  @Override
  public void invoke(Request request, Response response) {
    Request outer = Exchange.serve(request);
    try {
      invokeNext(request, response);
    } finally {
      Exchange exchange = Exchange.current();
      if (exchange != null) exchange.stopRunning();
      Exchange.serve(outer);
    }
  }

  private void invokeNext(Request request, Response response) {
    try {
      next.invoke(request, response);
    } catch (MeshUnavailableException error) {
      Exchange.begin().fail(error);
    } catch (Exception error) {
      Exchange exchange = Exchange.current();
      if (exchange == null || exchange.failure() != error) throw Unchecked.rethrow(error);
    }
    Exchange exchange = Exchange.current();
    if (exchange == null) return;
    exchange.save(!request.isAsync());
    if (exchange.owesAnswer()) exchange.answer();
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
