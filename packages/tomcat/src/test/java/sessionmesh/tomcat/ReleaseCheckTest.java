package sessionmesh.tomcat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Gate;
import sessionmesh.kit.Link;
import sessionmesh.kit.Patience;
import sessionmesh.kit.Sidecar;
import sessionmesh.tomcat.internal.sidecar.Clients;
import sessionmesh.tomcat.internal.value.AttributeCodec;
import sessionmesh.tomcat.internal.value.ClassAllowList;

/** The program behind `tomcat check`, in a JVM of its own, because it halts that. */
@ExtendWith(Cleanup.class)
class ReleaseCheckTest {
  private final String name = UUID.randomUUID().toString();

  @TempDir Path base;

  @Test
  void deserializesWithEachReleasesOwnClassesAndOptions() throws Exception {
    Path classes = Files.createDirectories(base.resolve("old/WEB-INF/classes"));
    Path source = Files.writeString(classes.resolve("Size.java"), "public enum Size { SMALL }");
    assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, source.toString()));
    ClassLoader loader = Cleanup.whenOver(new URLClassLoader(new URL[] {classes.toUri().toURL()}));
    byte[] small =
        new AttributeCodec(new ClassAllowList("Size", false), List.of(), name, loader)
            .encode(loader.loadClass("Size").getEnumConstants()[0]);
    int port = Sidecar.shared(0).port;
    Clients.create(Clients.at(port, "tomcat:" + name + ":"), "id", Map.of("a:size", small));
    Files.writeString(base.resolve("key"), "a key of sixteen letters");

    String answer =
        answerOf(
            start(
                "old="
                    + encoded(base.resolve("old"))
                    + "&old.allow=Size&new.allow=Size&new.keyFile=key&old.port="
                    + port));
    assertTrue(answer.contains("\nunreadable\t1\tsize\tthe class Size is missing\t"), answer);
    assertTrue(answer.endsWith("done\t1\n"), answer);
  }

  @ParameterizedTest
  @CsvSource({"new.onError=never, SM_TOMCAT_OPTION", "sample=some, NumberFormatException"})
  void reportsTheReasonWhenTheCheckCannotRun(String setting, String reason) throws Exception {
    String answer = answerOf(start(setting + "&new.port=" + Sidecar.shared(0).port));
    assertTrue(answer.startsWith("failed\t") && answer.contains(reason), answer);
  }

  @Test
  void checkProcessExitsWhenItsStandardInputCloses() throws Exception {
    Link link = Link.to(Sidecar.shared(0).port);
    link.holdAt("MESH.INFO", new Gate());
    Process check = start("new.port=" + link.port());
    check.getOutputStream().close();
    assertEquals(1, check.waitFor());
  }

  private Process start(String settings) throws IOException {
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    Process check =
        new ProcessBuilder(
                java.toString(),
                "-XX:TieredStopAtLevel=1",
                "-Dcatalina.base=" + base,
                "-cp",
                System.getProperty("java.class.path"),
                ReleaseCheck.class.getName())
            .redirectError(base.resolve("log").toFile())
            .start();
    Cleanup.whenOver(check::destroyForcibly);
    String next = encoded(Files.createDirectory(base.resolve("new")));
    check
        .outputWriter()
        .append("application=" + name + "&new=" + next + "&" + settings + "\n")
        .flush();
    return check;
  }

  private static String answerOf(Process check) throws Exception {
    assertTrue(check.waitFor(Patience.MS, TimeUnit.MILLISECONDS));
    return new String(check.getInputStream().readAllBytes(), UTF_8);
  }

  private static String encoded(Path path) {
    return URLEncoder.encode(path.toString(), UTF_8);
  }
}
