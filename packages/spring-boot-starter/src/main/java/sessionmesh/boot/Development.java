package sessionmesh.boot;

import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Detects that a test, DevTools or Maven's {@code spring-boot:run} has launched the application. It
 * relies only on what these tools set themselves.
 */
final class Development {
  /** {@code @SpringBootTest} and each test slice set a property named after their bootstrapper. */
  private static final Pattern TEST_BOOTSTRAPPER =
      Pattern.compile("org\\.springframework\\.boot\\.[\\w.]+TestContextBootstrapper");

  /**
   * DevTools uses this class loader for a project's own folders, and never for a packaged
   * application.
   */
  private static final String RESTART_LOADER =
      "org.springframework.boot.devtools.restart.classloader.RestartClassLoader";

  private static final Pattern MAVEN_RUN_GOAL =
      Pattern.compile("(\\S+:)?spring-boot(-maven-plugin)?(:\\S+)?:(test-)?run(@\\S+)?");

  private Development() {}

  /**
   * Returns the name of the development tool that launched the application, or empty if none did.
   */
  static Optional<String> launcherOf(ApplicationContext application) {
    if (isTest(application)) return Optional.of("a test");
    ClassLoader loader = application.getClassLoader();
    if (loader != null && RESTART_LOADER.equals(loader.getClass().getName())) {
      return Optional.of("DevTools");
    }
    return mavenArguments().filter(MAVEN_RUN_GOAL.asMatchPredicate()).findFirst();
  }

  static boolean isTest(ApplicationContext application) {
    return application.getEnvironment() instanceof ConfigurableEnvironment environment
        && environment.getPropertySources().stream()
            .filter(MapPropertySource.class::isInstance)
            .flatMap(each -> Arrays.stream(((MapPropertySource) each).getPropertyNames()))
            .anyMatch(TEST_BOOTSTRAPPER.asMatchPredicate());
  }

  /**
   * Returns Maven's arguments from the variable that the {@code mvn} script exports, and from the
   * parent process, because an IDE starts Maven without that script.
   */
  private static Stream<String> mavenArguments() {
    String exported = System.getenv().getOrDefault("MAVEN_CMD_LINE_ARGS", "");
    Optional<String[]> parentArguments =
        ProcessHandle.current().parent().flatMap(parent -> parent.info().arguments());
    return Stream.concat(
        Arrays.stream(exported.split("\\s+")), parentArguments.stream().flatMap(Arrays::stream));
  }
}
