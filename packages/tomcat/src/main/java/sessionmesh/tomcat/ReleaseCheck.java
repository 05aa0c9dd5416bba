package sessionmesh.tomcat;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.catalina.Context;
import org.apache.catalina.LifecycleException;
import org.apache.tomcat.util.IntrospectionUtils;
import sessionmesh.tomcat.internal.check.CheckOutput;
import sessionmesh.tomcat.internal.check.ReleaseChecker;
import sessionmesh.tomcat.internal.check.ReleaseReader;
import sessionmesh.tomcat.internal.check.UnstartedWebapp;
import sessionmesh.tomcat.internal.sidecar.MeshClient;
import sessionmesh.tomcat.internal.sidecar.Sidecar;
import sessionmesh.tomcat.internal.sidecar.Timeouts;
import sessionmesh.tomcat.internal.value.AttributeCodec;
import sessionmesh.tomcat.internal.value.Sealer;

/**
 * The program that {@code session-mesh tomcat check} runs to test whether a new release can read
 * the stored sessions. It writes a {@link CheckOutput}, and reads these settings from standard
 * input, as one URL-encoded line:
 *
 * <pre>
 *   new, old             the directory of each release; {@code old} may be missing
 *   new.NAME, old.NAME   the options of its Manager
 *   application          the default for the Manager's option "application"
 *   sample               how many sessions to try; all if it is missing
 * </pre>
 */
final class ReleaseCheck {
  /** Long timeouts, because no user waits for the check, and the command has its own limit. */
  private static final Timeouts LONG_TIMEOUTS = new Timeouts(5_000, 30_000, 5_000);

  private ReleaseCheck() {}

  public static void main(String[] arguments) throws IOException {
    CheckOutput output = CheckOutput.reserveStandardOutput();
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    Map<String, String> settings = new HashMap<>();
    for (String pair : in.readLine().split("&")) {
      String[] parts = pair.split("=", 2);
      settings.put(parts[0], URLDecoder.decode(parts[1], "UTF-8"));
    }
    new Thread(() -> checkAndHalt(settings, output)).start();
    // Standard input closes when the command exits or is killed. Halt then, so that this JVM does
    // not outlive the command.
    in.read();
    Runtime.getRuntime().halt(1);
  }

  private static void checkAndHalt(Map<String, String> settings, CheckOutput output) {
    try {
      ManagerOptions newOptions = optionsOf("new", settings);
      ManagerOptions oldOptions = settings.containsKey("old") ? optionsOf("old", settings) : null;
      int sampleSize = Integer.parseInt(settings.getOrDefault("sample", "" + Integer.MAX_VALUE));
      ReleaseChecker checker =
          new ReleaseChecker(
              oldOptions == null ? null : readerOf(oldOptions), readerOf(newOptions), output);
      checker.run(clientOf(oldOptions == null ? newOptions : oldOptions), sampleSize);
    } catch (LifecycleException | MeshUnavailableException error) {
      output.printFailure(error.getMessage());
    } catch (RuntimeException | Error error) {
      output.printFailure(error.getClass().getName());
    } finally {
      // Halt instead of exiting, because the release may have started threads or added shutdown
      // hooks.
      Runtime.getRuntime().halt(0);
    }
  }

  private static ManagerOptions optionsOf(String release, Map<String, String> settings)
      throws LifecycleException {
    ManagerOptions options = new MeshManager();
    String prefix = release + ".";
    settings.forEach(
        (name, value) -> {
          if (!name.startsWith(prefix)) return;
          IntrospectionUtils.setProperty(options, name.substring(prefix.length()), value);
        });
    if (options.application.isEmpty()) options.setApplication(settings.get("application"));
    File base = new File(System.getProperty("catalina.base"));
    Context context = UnstartedWebapp.contextOf(base, release, settings.get(release));
    options.setContext(context);
    options.checkOptions();
    return options;
  }

  private static ReleaseReader readerOf(ManagerOptions options) throws LifecycleException {
    List<String> keys = options.readKeys();
    AttributeCodec codec =
        options.newCodec(keys, options.application, UnstartedWebapp.loaderOf(options.getContext()));
    return new ReleaseReader(
        options.keyPrefixOf(options.application),
        options.application,
        codec,
        keys,
        options.requiresSignedLogins());
  }

  /** Creates a client that does not decrypt values, because each release uses its own keys. */
  private static MeshClient clientOf(ManagerOptions options) throws LifecycleException {
    InetSocketAddress address = new InetSocketAddress(options.host, options.port);
    Sealer keyless = new Sealer(Collections.emptyList(), false);
    String prefix = options.keyPrefixOf(options.application);
    return new Sidecar(address, options.readPassword(), LONG_TIMEOUTS, prefix, keyless, false)
        .client;
  }
}
