package sessionmesh.tomcat.internal.check;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Link;
import sessionmesh.kit.Sidecar;
import sessionmesh.tomcat.MeshUnavailableException;
import sessionmesh.tomcat.internal.sidecar.Clients;
import sessionmesh.tomcat.internal.sidecar.MeshClient;
import sessionmesh.tomcat.internal.sidecar.ScriptedSidecar;
import sessionmesh.tomcat.internal.value.AttributeCodec;
import sessionmesh.tomcat.internal.value.ClassAllowList;
import sessionmesh.tomcat.internal.value.Sealer;

/** What `tomcat check` reports of the sessions in a sidecar. */
@ExtendWith(Cleanup.class)
class ReleaseCheckerTest {
  private static final List<String> KEYS = List.of("a key of sixteen letters");
  private static final Map<String, byte[]> READABLE = Map.of("a:x", "stea".getBytes(UTF_8));

  private final String prefix = UUID.randomUUID() + ":";
  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
  private Link link;
  private MeshClient client;

  @BeforeEach
  void connect() throws Exception {
    link = Link.to(Sidecar.shared(0).port);
    client = Clients.at(link.port(), prefix);
  }

  @Test
  void countsValuesThatOnlyTheNewReleaseCannotReadAndRedactsSessionIds() throws Exception {
    for (String id : List.of("one", "two")) {
      byte[] sealed = new Sealer(KEYS, true).seal(prefix + id, "a:of\n" + id, READABLE.get("a:x"));
      Clients.create(client, id, Map.of("a:of\n" + id, sealed));
    }
    Clients.create(client, "three", Map.of("a:junk", new byte[] {'?'}));
    Clients.create(client, "four", READABLE);
    assertEquals(
        List.of(
            "progress 0 4",
            "progress 4 4",
            "unreadable 2 of?(id) no key of `keyFile` opens it",
            "alreadyUnreadable 1 junk it was written by a later version of session-mesh",
            "done 2"),
        run(reader(prefix, List.of(), false), 10));
  }

  @Test
  void countsACollectionOnceForEachSession() throws Exception {
    for (String id : List.of("one", "two")) {
      Map<String, byte[]> fields = new HashMap<>();
      for (String element : List.of("1a2b3c4d5e601-f", "1a2b3c4d5e602-" + id.length())) {
        for (String field : List.of("a:cart#" + element, "a:cart#" + element + "#value"))
          fields.put(field, new Sealer(KEYS, true).seal(prefix + id, field, READABLE.get("a:x")));
      }
      Clients.create(client, id, fields);
    }
    assertEquals(
        List.of("unreadable 2 cart no key of `keyFile` opens it", "done 2"),
        run(reader(prefix, List.of(), false), 10).subList(2, 4));
  }

  @Test
  void reportsALoginThatTheNewReleaseWouldReject() throws Exception {
    Clients.create(client, "one", Map.of("p", "FORM\0ada".getBytes(UTF_8)));
    assertEquals(
        "unreadable 1 (principal) the login has no valid signature",
        run(reader(prefix, KEYS, true), 10).get(2));
  }

  @Test
  void reportsEverySampledSessionIfTheApplicationNameChanges() throws Exception {
    for (String id : List.of("one", "two", "three")) Clients.create(client, id, READABLE);
    assertEquals(
        List.of(
            "progress 0 3",
            "progress 2 3",
            "unreadable 2 (session) the release looks for its sessions under another name",
            "done 2"),
        run(reader("other:", KEYS, false), 2));
  }

  @Test
  void skipsASessionThatEndsDuringTheCheck() throws Exception {
    Clients.create(client, "one", READABLE);
    link.beforeChunk(
        chunk -> {
          if (chunk.contains("MESH.LOAD")) Sidecar.shared(0).ask("MESH.DESTROY", prefix + "one");
        });
    assertEquals(
        List.of("progress 0 1", "progress 0 0", "done 0"), run(reader(prefix, KEYS, false), 10));
  }

  @Test
  void checkFailsUnlessTheSidecarIsReady() throws Exception {
    link.cut();
    assertThrows(MeshUnavailableException.class, () -> run(null, 10));
    client = Cleanup.whenOver(new ScriptedSidecar(words -> List.of(0, 0, 0, 0)).open(false)).client;
    assertEquals(List.of("failed the sidecar is not ready"), run(null, 10));
  }

  /** The lines of the answer, without their remedies. */
  private List<String> run(ReleaseReader next, int sample) throws IOException {
    PrintStream before = System.out;
    System.setOut(new PrintStream(printed, true, UTF_8));
    try {
      CheckOutput answer = CheckOutput.reserveStandardOutput();
      System.out.println("What a release prints is no part of the answer.");
      new ReleaseChecker(reader(prefix, KEYS, false), next, answer).run(client, sample);
    } finally {
      System.setOut(before);
    }
    return printed
        .toString(UTF_8)
        .lines()
        .map(line -> Stream.of(line.split("\t")).limit(4).collect(Collectors.joining(" ")))
        .toList();
  }

  private ReleaseReader reader(String ownPrefix, List<String> keys, boolean isSealed) {
    AttributeCodec codec =
        new AttributeCodec(
            new ClassAllowList("", false), keys, "shop", getClass().getClassLoader());
    return new ReleaseReader(ownPrefix, "shop", codec, keys, isSealed);
  }
}
