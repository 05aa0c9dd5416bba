package sessionmesh.tomcat.internal.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import org.apache.catalina.core.StandardContext;
import org.apache.catalina.core.StandardHost;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Logs;
import sessionmesh.kit.Task;

@ExtendWith(Cleanup.class)
class DeployFileTest {
  @TempDir Path webapps;

  private DeployFile written(long agoMs, String... lines) throws IOException {
    Path file = Files.write(webapps.resolve(".session-mesh-deploy"), Arrays.asList(lines));
    Files.setLastModifiedTime(file, FileTime.fromMillis(System.currentTimeMillis() - agoMs));
    return new DeployFile(webapps.toFile());
  }

  @Test
  void instructionsExpireWhenTheDeployCommandStopsUpdatingTheFile() throws IOException {
    assertEquals("go", written(0, "stop=wait", "", "stop=go").instructions().get("stop"));
    assertTrue(written(60_000, "context=/shop").instructions().isEmpty());
  }

  @Test
  void oldVersionIsKeptOnlyWhileANewerOneIsBeingDeployed() throws IOException {
    StandardHost host =
        new StandardHost() {
          @Override
          public File getCatalinaBase() {
            return webapps.toFile();
          }
        };
    host.setAppBase(webapps.toString());
    host.setUndeployOldVersions(true);
    StandardContext old = new StandardContext();
    old.setName("/shop##1");
    old.setPath("/shop");
    old.setParent(host);
    written(0, "context=/shop##2");
    assertTrue(ApplicationReadiness.mustKeepDuringDeploy(old));
    written(0, "context=/shopping##2");
    assertFalse(ApplicationReadiness.mustKeepDuringDeploy(old));
    written(60_000, "context=/shop##2");
    assertFalse(ApplicationReadiness.mustKeepDuringDeploy(old));
  }

  @Test
  void removesSymlinksOnlyAtTheStopThatAnAbandonedDeployWasWaitingFor() throws IOException {
    Path shop = Files.createDirectory(webapps.resolve("shop"));
    Path outside = Files.createDirectories(webapps.resolve("outside/photos"));
    Path link = Files.createSymbolicLink(shop.resolve("media"), outside.getParent());
    written(60_000, "before=a", "stop=go").detachLinksIfAbandoned("a", shop.toFile());
    written(60_000, "before=a", "stop=wait").detachLinksIfAbandoned("b", shop.toFile());
    assertTrue(Files.exists(link));
    written(60_000, "before=a", "stop=wait").detachLinksIfAbandoned("a", shop.toFile());
    assertFalse(Files.exists(link));
    assertTrue(Files.exists(outside));
  }

  @Test
  void oversizedDeployFileIsIgnored() throws IOException {
    assertTrue(written(0, "context=/shop", "#".repeat(1 << 20)).instructions().isEmpty());
  }

  @Test
  void interruptEndsAPauseAndPreservesTheInterruptFlag() throws Exception {
    DeployFile file = written(0, "context=/shop", "stop=wait");
    Task<Boolean> stop =
        Task.call(
            () -> {
              file.pauseIfRequested("/shop", "stop");
              return Thread.interrupted();
            });
    stop.awaitSleep();
    stop.interrupt();
    assertTrue(stop.result());
  }

  @Test
  void warnsIfTheSearchForSymlinksFails() throws IOException {
    Logs logs = new Logs();
    written(60_000, "before=a", "stop=wait")
        .detachLinksIfAbandoned("a", webapps.resolve("missing").toFile());
    assertEquals(1, logs.with("SM_TOMCAT_DEPLOY_FILE").size());
  }
}
