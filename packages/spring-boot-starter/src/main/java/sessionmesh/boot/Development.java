package sessionmesh.boot;

import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/** Recognizes a developer's launch, only by what the launching tool itself leaves behind. */
final class Development {
  /** `@SpringBootTest` and each test slice set a property with the name of their bootstrapper. */
  private static final Pattern TEST =
      Pattern.compile("org\\.springframework\\.boot\\.[\\w.]+TestContextBootstrapper");

  /** DevTools uses it for a project's own folders, and never for a packaged application. */
  private static final String RESTART_LOADER =
      "org.springframework.boot.devtools.restart.classloader.RestartClassLoader";

  private static final Pattern GOAL =
      Pattern.compile("(\\S+:)?spring-boot(-maven-plugin)?(:\\S+)?:(test-)?run(@\\S+)?");

  private Development() {}

  /** The name of the tool that has launched the application, if it is a developer's. */
  static Optional<String> launcherOf(ApplicationContext application) {
    if (isTest(application)) return Optional.of("a test");
    ClassLoader loader = application.getClassLoader();
    if (loader != null && RESTART_LOADER.equals(loader.getClass().getName())) {
      return Optional.of("DevTools");
    }
    return mavenArguments().filter(GOAL.asMatchPredicate()).findFirst();
  }

  static boolean isTest(ApplicationContext application) {
    return application.getEnvironment() instanceof ConfigurableEnvironment environment
        && environment.getPropertySources().stream()
            .filter(MapPropertySource.class::isInstance)
            .flatMap(each -> Arrays.stream(((MapPropertySource) each).getPropertyNames()))
            .anyMatch(TEST.asMatchPredicate());
  }

  /** The script `mvn` exports its arguments. An IDE starts Maven without it. */
  private static Stream<String> mavenArguments() {
    String exported = System.getenv().getOrDefault("MAVEN_CMD_LINE_ARGS", "");
    Optional<String[]> ofParent =
        ProcessHandle.current().parent().flatMap(parent -> parent.info().arguments());
    return Stream.concat(
        Arrays.stream(exported.split("\\s+")), ofParent.stream().flatMap(Arrays::stream));
  }
}
