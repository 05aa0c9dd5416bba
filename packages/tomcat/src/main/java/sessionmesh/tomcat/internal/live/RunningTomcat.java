package sessionmesh.tomcat.internal.live;

import java.util.Collection;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import org.apache.catalina.Context;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.Manager;
import org.apache.catalina.Server;
import org.apache.catalina.Service;
import org.apache.catalina.connector.Connector;
import org.apache.catalina.valves.ValveBase;
import org.apache.coyote.AbstractProtocol;
import org.apache.tomcat.util.net.AbstractEndpoint;

/** The changes that Tomcat's API does not allow, or not safely, while requests are running. */
public final class RunningTomcat {
  private RunningTomcat() {}

  /**
   * Gives the application a Manager that has started already. Tomcat's {@code setManager} would
   * stop the old one first, which ends its sessions.
   */
  public static void assignManager(Context context, Manager manager) {
    Lock lock = PrivateField.MANAGER_LOCK.<ReadWriteLock>of(context).writeLock();
    lock.lock();
    try {
      PrivateField.MANAGER.set(context, manager);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Puts a valve before the application's authenticator. Tomcat's {@code addValve} would put it
   * last, and lets requests in before the valve has a successor.
   */
  public static void addFirst(Context context, ValveBase valve) throws LifecycleException {
    valve.setContainer(context);
    valve.setNext(context.getPipeline().getFirst());
    if (context.getState().isAvailable()) valve.start();
    PrivateField.FIRST_VALVE.set(context.getPipeline(), valve);
  }

  /** Makes the Connectors on these ports stop as if they had started with bindOnInit="false". */
  public static void closePortsAtStop(Server server, Collection<String> ports) {
    for (Service service : server.findServices()) {
      for (Connector each : service.findConnectors()) {
        if (ports.contains(Integer.toString(each.getPort()))
            && each.getProtocolHandler() instanceof AbstractProtocol)
          closeAtStop(PrivateField.ENDPOINT.of(each.getProtocolHandler()));
      }
    }
  }

  private static void closeAtStop(AbstractEndpoint<?, ?> endpoint) {
    Enum<?> state = PrivateField.BIND_STATE.of(endpoint);
    if (!"BOUND_ON_INIT".equals(state.name())) return;
    for (Enum<?> each : state.getDeclaringClass().getEnumConstants()) {
      if ("BOUND_ON_START".equals(each.name())) PrivateField.BIND_STATE.set(endpoint, each);
    }
    endpoint.setBindOnInit(false);
  }
}
