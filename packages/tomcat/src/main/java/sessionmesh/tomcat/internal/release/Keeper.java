package sessionmesh.tomcat.internal.release;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.catalina.Container;
import org.apache.catalina.LifecycleState;
import org.apache.catalina.Manager;
import org.apache.catalina.Server;
import org.apache.catalina.Service;
import org.apache.catalina.core.StandardContext;
import org.apache.catalina.session.StandardManager;
import sessionmesh.tomcat.internal.container.Application;
import sessionmesh.tomcat.internal.report.LogText;

/**
 * Makes the StandardManagers of a running Tomcat save their sessions at its stop. `tomcat install
 * --keep-sessions` deploys it as the listener of an application without pages. It connects to the
 * command, and they exchange lines of fields with tabs between them:
 *
 * <pre>
 *   keeper    the token
 *   keeper    application NAME MANAGER SESSIONS WORK_FOLDER, for each one that runs
 *   keeper    listed
 *   command   the numbers of those that shall save, from 0
 *   keeper    saving
 *   command   closes the connection, or dies
 *   keeper    restored, or stopping
 * </pre>
 *
 * In place of any line after the token, the keeper may send `failed REASON`.
 *
 * <p>It implements no listener's interface, because those differ between Tomcat 9 and 10. Tomcat
 * creates an instance all the same.
 */
public final class Keeper {
  private final List<Runnable> restorers = new ArrayList<>();

  public Keeper() throws IOException {
    Properties command = new Properties();
    try (InputStream in = Keeper.class.getResourceAsStream("/keeper.properties")) {
      command.load(in);
    }
    Thread thread = new Thread(() -> serve(command), "session-mesh-keeper");
    // Tomcat would report a thread of the application as a leak at its stop.
    thread.setContextClassLoader(Server.class.getClassLoader());
    thread.setDaemon(true);
    thread.start();
  }

  // reason: the command listens on IPv4, and if it is gone, no one waits for an answer
  @SuppressWarnings({"PMD.AvoidUsingHardCodedIP", "PMD.EmptyCatchBlock"})
  private void serve(Properties command) {
    int port = Integer.parseInt(command.getProperty("port"));
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), port));
      Writer out = new OutputStreamWriter(socket.getOutputStream(), StandardCharsets.UTF_8);
      BufferedReader in =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
      send(out, command.getProperty("token"));
      try {
        send(out, keep(findServer(), in, out) ? "restored" : "stopping");
      } catch (JMException | RuntimeException | LinkageError error) {
        send(out, "failed", error);
      }
    } catch (IOException commandIsGone) {
      // The settings are as they were.
    }
  }

  /** Returns false if the settings stay, because Tomcat's stop has begun. */
  private boolean keep(Server server, BufferedReader in, Writer out)
      throws IOException, JMException {
    if (!runs(server)) throw new JMException("Tomcat is starting or stopping");
    List<Manager> managers = list(server, out);
    String numbers = in.readLine();
    if (numbers == null) return true;
    boolean isRestored;
    try {
      for (String number : numbers.split("\t")) {
        makeSave((StandardManager) managers.get(Integer.parseInt(number)));
      }
      send(out, "saving");
      in.readLine();
    } finally {
      isRestored = runs(server);
      if (isRestored) restorers.forEach(Runnable::run);
    }
    return isRestored;
  }

  private void makeSave(StandardManager manager) {
    String pathname = manager.getPathname();
    boolean persistsAuthentication = manager.getPersistAuthentication();
    restorers.add(
        () -> {
          manager.setPathname(pathname);
          manager.setPersistAuthentication(persistsAuthentication);
        });
    manager.setPathname("SESSIONS.ser");
    manager.setPersistAuthentication(true);
  }

  private static List<Manager> list(Server server, Writer out) throws IOException {
    List<Manager> managers = new ArrayList<>();
    for (Service service : server.findServices()) {
      for (Container host : service.getContainer().findChildren()) {
        for (Container child : host.findChildren()) {
          if (!(child instanceof StandardContext) || !child.getState().isAvailable()) continue;
          StandardContext context = (StandardContext) child;
          Manager manager = context.getManager();
          managers.add(manager);
          String kind = manager.getClass().getName();
          int count = manager.getActiveSessions();
          send(out, "application", nameOf(context), kind, count, context.getWorkPath());
        }
      }
    }
    send(out, "listed");
    return managers;
  }

  private static String nameOf(StandardContext context) {
    String path = context.getPath().isEmpty() ? "/" : context.getPath();
    String version = context.getWebappVersion().isEmpty() ? "" : "##" + context.getWebappVersion();
    return Application.localNameOf(context.getParent()) + path + version;
  }

  private static Server findServer() throws JMException {
    MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
    for (ObjectName name : beans.queryNames(new ObjectName("*:type=Server"), null)) {
      if (beans.getMBeanInfo(name).getClassName().startsWith("org.apache.")) {
        return (Server) beans.getAttribute(name, "managedResource");
      }
    }
    throw new JMException("Tomcat has registered no MBean for its Server");
  }

  private static boolean runs(Server server) {
    return server.getState() == LifecycleState.STARTED;
  }

  private static void send(Writer out, Object... fields) throws IOException {
    List<String> texts = new ArrayList<>();
    for (Object field : fields) texts.add(LogText.oneLine(String.valueOf(field)));
    out.write(String.join("\t", texts) + "\n");
    out.flush();
  }
}
