package sessionmesh.tomcat.internal.attribute;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Two requests on one server take turns at random. A plain map gets the same calls. */
class InterleavingTest {
  private static final int SEEDS = 300;
  private static final int STEPS = 80;
  private static final int FIRST_SEED =
      SEEDS * Integer.parseInt(System.getenv().getOrDefault("SESSION_MESH_FUZZ_SEED", "0"));

  @Test
  void interleavedRequestsReadAndSaveTheSameValuesAsAPlainMap() {
    for (int seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) new Run(seed).play();
  }

  private static final class Run {
    private final Map<String, byte[]> mesh = new HashMap<>();
    private final Map<String, Object> plain = new HashMap<>();
    private final Map<String, User> lastWriters = new HashMap<>();
    private final Copy copy = new Copy(mesh, false);
    private final Random random;
    private final String seed;

    Run(int seed) {
      random = new Random(seed);
      this.seed = "seed " + seed;
    }

    void play() {
      List<User> users = Arrays.asList(new User(), new User());
      for (int step = 0; step < STEPS; step++) {
        users.get(random.nextInt(2)).act(random.nextBoolean() ? "x" : "y", step);
      }
      users.forEach(User::answer);
      assertEquals(plain, Copy.attributesIn(mesh), seed);
    }

    /** Sends one request after the other. */
    private final class User {
      private Copy.Call call = copy.begin();
      private List<Snapshot> unsent;

      void act(String name, int step) {
        if (unsent != null) {
          call.send(unsent);
          unsent = null;
          return;
        }
        switch (random.nextInt(8)) {
          case 0:
            set(name, step % 3);
            break;
          case 1:
            set(name, new BitSet());
            break;
          case 2:
            set(name, null);
            break;
          case 3:
            set(name, get(name));
            break;
          case 4:
            changeInPlace(name, step % 3);
            break;
          case 5:
            unsent = call.encode();
            break;
          case 6:
            answer();
            break;
          default:
            get(name);
        }
      }

      Object get(String name) {
        Object value = call.session.get(name);
        assertEquals(plain.get(name), value, seed);
        return value;
      }

      void set(String name, Object value) {
        Object own = value instanceof BitSet ? ((BitSet) value).clone() : value;
        Object before = value == null ? plain.remove(name) : plain.put(name, own);
        assertEquals(before, call.session.put(name, value), seed);
        lastWriters.put(name, this);
      }

      void changeInPlace(String name, int bit) {
        Object value = get(name);
        if (!(value instanceof BitSet)) return;
        ((BitSet) value).flip(bit);
        ((BitSet) plain.get(name)).flip(bit);
        lastWriters.put(name, this);
      }

      /** P1: once a request is answered, the mesh has what it wrote. */
      void answer() {
        if (unsent != null) call.send(unsent);
        call.end();
        Map<String, Object> saved = Copy.attributesIn(mesh);
        lastWriters.forEach(
            (name, writer) -> {
              if (writer == this) assertEquals(plain.get(name), saved.get(name), seed);
            });
        call = copy.begin();
      }
    }
  }
}
