package live;

import jakarta.servlet.ServletContextEvent;
import jakarta.servlet.ServletContextListener;
import jakarta.servlet.http.HttpSessionEvent;
import jakarta.servlet.http.HttpSessionListener;
import jakarta.websocket.DeploymentException;
import jakarta.websocket.server.ServerContainer;
import jakarta.websocket.server.ServerEndpointConfig;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;

/** Counts what the listeners hear, since this start of the application. */
public class Events implements ServletContextListener, HttpSessionListener {
  static final String START = UUID.randomUUID().toString();
  static final AtomicInteger CREATED = new AtomicInteger();
  static final AtomicInteger DESTROYED = new AtomicInteger();

  @Override
  public void contextInitialized(ServletContextEvent event) {
    Object sockets = event.getServletContext().getAttribute(ServerContainer.class.getName());
    try {
      ((ServerContainer) sockets)
          .addEndpoint(
              ServerEndpointConfig.Builder.create(Counter.class, "/socket")
                  .configurator(new Counter.Handshake())
                  .build());
    } catch (DeploymentException error) {
      throw new IllegalStateException(error);
    }
  }

  @Override
  public void sessionCreated(HttpSessionEvent event) {
    CREATED.incrementAndGet();
  }

  @Override
  public void sessionDestroyed(HttpSessionEvent event) {
    DESTROYED.incrementAndGet();
  }
}
