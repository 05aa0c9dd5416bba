package sessionmesh.tomcat;

import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import sessionmesh.tomcat.internal.jvm.Unchecked;
import sessionmesh.tomcat.internal.request.Exchange;
import sessionmesh.tomcat.internal.session.Routes;

/**
 * Saves a request's sessions when the application has done with them, and makes an error of a
 * response whose sessions could not be read or saved. The application's error page then applies.
 *
 * <p>The manager puts it into the pipeline, before Tomcat's authenticators, which answer requests
 * without asking those behind them.
 */
public final class MeshValve extends ValveBase {
  /** For the manager. */
  public MeshValve() {
    super(true);
  }

  @Override
  public void invoke(Request request, Response response) {
    // The application's own Manager may have replaced the one that added this valve.
    if (!(request.getContext().getManager() instanceof MeshManager)) {
      invokeNext(request, response);
      return;
    }
    // Code that used a session before this valve can change its objects after it.
    boolean isUsedOutside = Exchange.current() != null;
    Exchange exchange = Exchange.begin();
    exchange.enterApplication();
    try {
      Routes.bind(request, ((MeshManager) request.getContext().getManager()).routeToBind());
      if (!exchange.owesAnswer()) invokeNext(request, response);
    } catch (MeshUnavailableException error) {
      exchange.fail(error);
    } finally {
      exchange.leaveApplication();
      exchange.save(!request.isAsync() && !isUsedOutside);
    }
    if (exchange.failure() != null) exchange.answer();
  }

  private void invokeNext(Request request, Response response) {
    try {
      getNext().invoke(request, response);
    } catch (Exception error) {
      throw Unchecked.rethrow(error);
    }
  }
}
