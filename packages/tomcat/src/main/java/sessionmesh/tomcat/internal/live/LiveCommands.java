package sessionmesh.tomcat.internal.live;

import java.io.File;
import java.io.IOException;
import java.lang.instrument.Instrumentation;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.apache.catalina.Container;
import org.apache.catalina.Context;
import org.apache.catalina.Server;
import org.apache.catalina.Valve;
import org.apache.catalina.authenticator.SingleSignOn;
import sessionmesh.tomcat.internal.report.Jar;
import sessionmesh.tomcat.internal.request.TomcatFields;

/**
 * The keeper's requests that connect or disconnect a running Tomcat. Each answer ends with {@code
 * done}. XML is the text of {@code context.xml}, in Base64.
 *
 * <pre>
 *   obstacles              obstacle REASON, for each reason that needs a restart
 *   heap BYTES             heap FREE_BYTES, after a collection if fewer than BYTES seem free
 *   prove XML              nothing, if the Manager of that text can use its sidecar
 *   connect XML JAR PORTS  prepared. The command then writes the file, and sends a line or dies
 *   progress               moving NAME MOVED LEFT UNMOVABLE LAST_ERROR, for each application
 *   disconnect XML         leaving NAME LEFT IDLE_SECONDS, for each application
 *   finish
 * </pre>
 *
 * <p>This class lives in the keeper's own class loader, which leaves no trace in Tomcat. The
 * requests that change a Manager call the jar in Tomcat's common loader.
 */
public final class LiveCommands {
  private static final String SWITCH = "sessionmesh.tomcat.LiveSwitch";

  /** The collectors need this share of the heap to work in. */
  private static final double HEAP_RESERVE = 0.1;

  private final Server server;
  private final CommonLoader common;

  /** The applications that take their Manager from the global file. */
  private final Supplier<List<Context>> applications;

  /** The connection to the command. */
  public interface Line {
    void send(Object... fields) throws IOException;

    /** Returns null if the command has gone. */
    String receive() throws IOException;
  }

  public LiveCommands(Server server, Instrumentation jvm, Supplier<List<Context>> applications) {
    this.server = server;
    this.applications = applications;
    common = new CommonLoader(jvm);
  }

  /** Runs one request, whose name is the first word. */
  public void run(List<String> words, Line line) throws IOException, ReflectiveOperationException {
    switch (words.get(0)) {
      case "obstacles":
        for (String each : obstacles()) line.send("obstacle", each);
        break;
      case "heap":
        line.send("heap", freeHeapBytes(Long.parseLong(words.get(1))));
        break;
      case "prove":
        call(Class.forName(SWITCH), "prove", applications.get(), xmlIn(words));
        break;
      case "connect":
        connect(words, line);
        break;
      case "progress":
        sendAll(line, "moving", call(common.find(SWITCH), "progress", applications.get()));
        break;
      case "disconnect":
        Object left = call(common.find(SWITCH), "disconnect", applications.get(), xmlIn(words));
        sendAll(line, "leaving", left);
        break;
      case "finish":
        call(common.find(SWITCH), "finish", applications.get());
        break;
      default:
        throw new IllegalArgumentException("unknown request " + words.get(0));
    }
    line.send("done");
  }

  private List<String> obstacles() {
    List<String> reasons = new ArrayList<>();
    if (applications.get().stream().anyMatch(LiveCommands::hasSignOn))
      reasons.add("it has single sign-on");
    List<String> missing = PrivateField.missing();
    try {
      TomcatFields.init();
    } catch (ReflectiveOperationException error) {
      missing.add(error.getMessage());
    }
    if (!missing.isEmpty()) reasons.add("its version lacks " + String.join(", ", missing));
    String loaded = common.jarVersion();
    if (loaded == null && !common.takesJars()) reasons.add("its class loader takes no new jar");
    if (loaded != null && (common.find(SWITCH) == null || !loaded.equals(Jar.VERSION)))
      reasons.add("it has loaded another jar of session-mesh, of version " + loaded);
    return reasons;
  }

  /** The valve keeps its sign-ons, and its listeners on the sessions, in this Tomcat. */
  private static boolean hasSignOn(Context context) {
    for (Container at = context; at != null; at = at.getParent()) {
      for (Valve each : at.getPipeline().getValves()) {
        if (each instanceof SingleSignOn) return true;
      }
    }
    return false;
  }

  @SuppressWarnings("PMD.DoNotCallGarbageCollectionExplicitly") // reason: only before a refusal
  private static long freeHeapBytes(long wantedBytes) {
    if (freeHeapBytes() < wantedBytes) System.gc();
    return freeHeapBytes();
  }

  /** Leaves out the space for new objects, which is mostly garbage. */
  private static long freeHeapBytes() {
    long usedBytes = 0;
    for (MemoryPoolMXBean each : ManagementFactory.getMemoryPoolMXBeans()) {
      if (each.getType() != MemoryType.HEAP) continue;
      boolean isEden = each.getName().contains("Eden") && each.getCollectionUsage() != null;
      usedBytes += (isEden ? each.getCollectionUsage() : each.getUsage()).getUsed();
    }
    return Math.max(0, (long) (Runtime.getRuntime().maxMemory() * (1 - HEAP_RESERVE)) - usedBytes);
  }

  /**
   * The file decides, so that a killed command leaves both the file and the Manager, or neither.
   */
  private void connect(List<String> words, Line line)
      throws IOException, ReflectiveOperationException {
    common.add(new File(words.get(2)));
    Callable<Boolean> isCommitted =
        () -> {
          awaitFile(line);
          return new ContextXml(xmlIn(words)).isWrittenIn(server.getCatalinaBase());
        };
    if (!(Boolean) call(common.find(SWITCH), "connect", applications, xmlIn(words), isCommitted))
      throw new IllegalStateException("Tomcat does not see the new context.xml");
    RunningTomcat.closePortsAtStop(server, words.subList(3, words.size()));
  }

  @SuppressWarnings("PMD.EmptyCatchBlock") // reason: the caller looks at the file in either case
  private static void awaitFile(Line line) {
    try {
      line.send("prepared");
      line.receive();
    } catch (IOException commandIsGone) {
      // It may have written the file.
    }
  }

  private static byte[] xmlIn(List<String> words) {
    return Base64.getDecoder().decode(words.get(1));
  }

  private static void sendAll(Line line, String word, Object rows) throws IOException {
    if (rows == null) return;
    for (Object row : (List<?>) rows) {
      List<Object> fields = new ArrayList<>((List<?>) row);
      fields.add(0, word);
      line.send(fields.toArray());
    }
  }

  /** Calls a static method. Returns null without a class: no Manager of ours runs then. */
  @SuppressWarnings("PMD.PreserveStackTrace") // reason: the wrapper says nothing
  private static Object call(Class<?> type, String name, Object... arguments)
      throws ReflectiveOperationException {
    if (type == null) return null;
    Method method =
        Arrays.stream(type.getMethods())
            .filter(each -> each.getName().equals(name))
            .findAny()
            .orElseThrow(() -> new NoSuchMethodException(name));
    try {
      return method.invoke(null, arguments);
    } catch (InvocationTargetException failed) {
      throw new IllegalStateException(reasonOf(failed.getCause()), failed.getCause());
    }
  }

  /** Tomcat wraps the reason of a failed start in messages that say nothing. */
  private static String reasonOf(Throwable error) {
    for (Throwable each = error; each != null; each = each.getCause()) {
      if (String.valueOf(each.getMessage()).startsWith("[session-mesh]")) return each.getMessage();
    }
    return error.toString();
  }
}
