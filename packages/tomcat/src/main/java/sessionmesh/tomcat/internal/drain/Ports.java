package sessionmesh.tomcat.internal.drain;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Filter;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.apache.catalina.Engine;
import org.apache.catalina.connector.Connector;
import org.apache.coyote.AbstractProtocol;
import org.apache.juli.logging.Log;
import org.apache.juli.logging.LogFactory;
import org.apache.tomcat.util.net.AbstractEndpoint;
import org.apache.tomcat.util.net.Acceptor;
import org.apache.tomcat.util.net.Nio2Endpoint.Nio2SocketWrapper;
import org.apache.tomcat.util.net.NioEndpoint;
import org.apache.tomcat.util.net.NioEndpoint.NioSocketWrapper;
import org.apache.tomcat.util.net.SocketWrapperBase;
import sessionmesh.tomcat.internal.report.Problem;

/** Closes the listening sockets and the idle connections of a Tomcat that is stopping. */
final class Ports {
  private static final Log LOG = LogFactory.getLog(Ports.class);

  /** The time that an acceptor thread gets to pass on a connection that it has just accepted. */
  private static final long ACCEPT_MS = 100;

  /**
   * How long the acceptor's log is muted. After an error, an acceptor pauses for up to 1.6 s before
   * it logs that error and ends.
   */
  private static final long MUTED_MS = 5_000;

  private final List<AbstractEndpoint<?, ?>> endpoints = new ArrayList<>();

  Ports(Iterable<Engine> engines) {
    try {
      for (Engine engine : engines) {
        for (Connector each : engine.getService().findConnectors()) {
          if (!each.getState().isAvailable()) continue;
          endpoints.add(
              (AbstractEndpoint<?, ?>)
                  call(AbstractProtocol.class, "getEndpoint", each.getProtocolHandler()));
        }
      }
    } catch (ReflectiveOperationException | RuntimeException error) {
      LOG.warn(Problem.SM_TOMCAT_INTERNALS.message(error));
      endpoints.clear();
    }
  }

  /**
   * Closes the listening socket of each Connector that has {@code bindOnInit="false"}.
   *
   * <p>Tomcat's own method stops the acceptor first, so connections that arrive before the socket
   * closes are reset, and a proxy cannot retry a POST after a reset. This method therefore closes
   * the socket first, and mutes the errors that the acceptor then logs.
   *
   * @return whether there is such a Connector
   */
  boolean close() {
    if (closableEndpoints().count() == 0) return false;
    muteLogger(Acceptor.class);
    muteLogger(NioEndpoint.class);
    try {
      for (Object each : closableEndpoints().filter(NioEndpoint.class::isInstance).toArray()) {
        call(AbstractEndpoint.class, "doCloseServerSocket", each);
      }
      Deadline.afterMs(ACCEPT_MS).await();
    } catch (ReflectiveOperationException | RuntimeException error) {
      LOG.warn(Problem.SM_TOMCAT_INTERNALS.message(error));
    }
    closableEndpoints().forEach(AbstractEndpoint::closeServerSocketGraceful);
    return true;
  }

  /**
   * Counts the files being sent with sendfile, which continues after a request has left the valves.
   */
  long countDownloads() {
    return endpoints.stream()
        .flatMap(each -> each.getConnections().stream())
        .filter(Ports::isSendingFile)
        .count();
  }

  /**
   * Closes idle keep-alive connections. Call it when no request is running. WebSockets stay open,
   * so that their application can close them properly.
   */
  void closeIdleConnections() {
    closableEndpoints()
        .flatMap(each -> each.getConnections().stream())
        .filter(each -> each.getCurrentProcessor() == null)
        .forEach(SocketWrapperBase::close);
  }

  private Stream<AbstractEndpoint<?, ?>> closableEndpoints() {
    return endpoints.stream().filter(each -> !each.getBindOnInit());
  }

  private static boolean isSendingFile(SocketWrapperBase<?> socket) {
    if (socket instanceof NioSocketWrapper)
      return ((NioSocketWrapper) socket).getSendfileData() != null;
    return socket instanceof Nio2SocketWrapper
        && ((Nio2SocketWrapper) socket).getSendfileData() != null;
  }

  private static void muteLogger(Class<?> source) {
    Logger logger = Logger.getLogger(source.getName());
    Filter before = logger.getFilter();
    Deadline end = Deadline.afterMs(MUTED_MS);
    logger.setFilter(line -> end.hasPassed() && (before == null || before.isLoggable(line)));
  }

  private static Object call(Class<?> type, String name, Object target)
      throws ReflectiveOperationException {
    Method method = type.getDeclaredMethod(name);
    method.setAccessible(true);
    return method.invoke(target);
  }
}
