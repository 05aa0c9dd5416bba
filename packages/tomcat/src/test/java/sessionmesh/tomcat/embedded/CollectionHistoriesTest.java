package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static sessionmesh.kit.Patience.untilEquals;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import javax.servlet.http.HttpSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.collections.MeshCollections;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Gate;
import sessionmesh.kit.Pair;
import sessionmesh.kit.Task;
import sessionmesh.tomcat.embedded.CollectionModel.Kind;
import sessionmesh.tomcat.embedded.CollectionModel.Step;
import sessionmesh.tomcat.embedded.CollectionModel.Verb;

/**
 * Through moves, overlapping requests, logins and partitions, every answer of a list, a set or a
 * map equals that of {@link CollectionModel}. Nothing is excused.
 *
 * <p>-Dseeds=N and -Dfrom=N try other histories. These are long, so it plays a quarter of N.
 */
@ExtendWith(Cleanup.class)
@Tag("slow")
class CollectionHistoriesTest {
  private static final int USERS = Math.max(3, Integer.getInteger("seeds", 200) / 4);
  private static final int FROM = Integer.getInteger("from", 1);
  private static final List<Verb> VERBS =
      List.of(Verb.ADD, Verb.ADD, Verb.ADD, Verb.ADD, Verb.EDIT, Verb.EDIT, Verb.REMOVE);

  private final List<Server> sides = new ArrayList<>();
  private final List<String> differences = new ArrayList<>();
  private BiFunction<HttpSession, Kind, Object> collectionOf;

  private static final class Line implements Serializable {
    final String key;
    int value;

    Line(String key, int value) {
      this.key = key;
      this.value = value;
    }

    @Override
    public String toString() {
      return key + "=" + value;
    }
  }

  private final class Shopper {
    private final Browser browser = new Browser();
    private final List<Object> log = new ArrayList<>();
    private final int[] lastSteps = new int[2];
    private final SplittableRandom random;
    private final CollectionModel model;
    private int count;

    Shopper(int seed) throws Exception {
      random = new SplittableRandom(seed);
      model = new CollectionModel(Kind.values()[seed % Kind.values().length]);
      log.add("seed " + seed);
      sides.get(0).set(browser, "step0", 0);
      sides.get(1).set(browser, "step1", 0);
    }

    void shopWhileConnected() throws Exception {
      for (int round = 0; round < 4; round++) {
        int side = random.nextInt(2);
        if (random.nextBoolean()) overlap(side);
        else click(side, browser);
        settle();
      }
      sides.get(random.nextInt(2)).serve(browser, (request, response) -> request.changeSessionId());
      settle();
    }

    void shopWhileCutOff() throws Exception {
      log.add("cut");
      for (int left = 8; left > 0; left--) click(random.nextInt(2), browser.copy());
    }

    /** Waits until both sides have all steps, and compares them. */
    void settle() throws Exception {
      model.merge();
      log.add("merged");
      for (int side = 0; side < 2; side++) {
        Server server = sides.get(side);
        for (int other = 0; other < 2; other++) {
          String name = "step" + other;
          untilEquals(String.valueOf(lastSteps[other]), () -> server.get(browser, name));
        }
        Server.Code show =
            (request, response) -> collectionOf.apply(request.getSession(), model.kind);
        compare(model.textOn(side), server.serve(browser, show));
      }
    }

    private void click(int side, Browser tab) throws Exception {
      Step step = draw(side);
      model.apply(step).run();
      compare(model.textOn(side), sides.get(side).serve(tab, performing(step, () -> {})));
    }

    /** The slow request changes the collection first, and saves last. */
    private void overlap(int side) throws Exception {
      Step step = draw(side);
      Runnable save = model.apply(step);
      Gate gate = new Gate();
      Task<Browser.Page> slow =
          sides.get(side).begin(browser, "/", gate, performing(step, gate::pass));
      click(1 - side, browser);
      Thread.sleep(2);
      gate.open();
      compare(model.textOn(side), slow.result());
      save.run();
    }

    private Step draw(int side) throws InterruptedException {
      // The clock orders concurrent steps, so no two may share a millisecond.
      Thread.sleep(2);
      Verb verb = random.nextInt(15) == 0 ? Verb.CLEAR : VERBS.get(random.nextInt(VERBS.size()));
      List<String> keys = new ArrayList<>(model.contentOn(side).keySet());
      String key = "k" + (model.kind == Kind.LIST ? count : random.nextInt(5));
      if (verb != Verb.ADD && !keys.isEmpty()) key = keys.get(random.nextInt(keys.size()));
      Step step = new Step(side, verb, key, ++count);
      lastSteps[side] = count;
      log.add(step);
      return step;
    }

    private Server.Code performing(Step step, Runnable beforeSave) {
      return (request, response) -> {
        request.getSession().setAttribute("step" + step.side(), step.value());
        Object collection = collectionOf.apply(request.getSession(), model.kind);
        perform(step, collection);
        String text = collection.toString();
        beforeSave.run();
        return text;
      };
    }

    private void compare(String expected, Browser.Page page) {
      if (!expected.equals(page.toString()))
        differences.add(page + " instead of " + expected + " after " + log);
    }
  }

  /** A list's elements change in place, and a map's values through {@code put}. */
  @SuppressWarnings("unchecked")
  private static void perform(Step step, Object collection) {
    String key = step.key();
    if (collection instanceof Map) {
      Map<String, Integer> map = (Map<String, Integer>) collection;
      switch (step.verb()) {
        case ADD -> map.put(key, step.value());
        case EDIT -> map.replace(key, step.value());
        case REMOVE -> map.remove(key);
        default -> map.clear();
      }
    } else if (collection instanceof Set) {
      Set<String> set = (Set<String>) collection;
      if (step.verb() == Verb.ADD) set.add(key);
      if (step.verb() == Verb.REMOVE) set.remove(key);
      if (step.verb() == Verb.CLEAR) set.clear();
    } else {
      List<Line> list = (List<Line>) collection;
      switch (step.verb()) {
        case ADD -> list.add(new Line(key, step.value()));
        case EDIT ->
            list.stream()
                .filter(line -> line.key.equals(key))
                .forEach(line -> line.value = step.value());
        case REMOVE -> list.removeIf(line -> line.key.equals(key));
        default -> list.clear();
      }
    }
  }

  private void play(int users, int cuts) throws Exception {
    Pair pair = new Pair();
    Site site = new Site(manager -> manager.setHandOverMs(0));
    sides.add(site.start(manager -> manager.setPort(pair.near.port)));
    sides.add(site.start(manager -> manager.setPort(pair.far.port)));
    List<Shopper> shoppers = new ArrayList<>();
    for (int seed = FROM; seed < FROM + users; seed++) shoppers.add(new Shopper(seed));
    for (int cut = 0; cut < cuts; cut++) {
      for (Shopper each : shoppers) each.shopWhileConnected();
      pair.cut();
      for (Shopper each : shoppers) each.shopWhileCutOff();
      pair.heal();
      for (Shopper each : shoppers) each.settle();
    }
  }

  // Each of its waits has a limit, and thousands of seeds take longer than a usual test may.
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  @Test
  void viewsAnswerAsTheModelDoes() throws Exception {
    collectionOf =
        (session, kind) ->
            switch (kind) {
              case LIST -> MeshCollections.list(session, "cart");
              case SET -> MeshCollections.set(session, "cart");
              case MAP -> MeshCollections.map(session, "cart");
            };
    play(USERS, 2);
    assertEquals(List.of(), differences.stream().limit(3).toList());
  }

  /** The canary. */
  @Test
  void ordinaryCollectionsDifferFromTheModel() throws Exception {
    collectionOf =
        (session, kind) -> {
          Object empty =
              switch (kind) {
                case LIST -> new ArrayList<>();
                case SET -> new LinkedHashSet<>();
                case MAP -> new LinkedHashMap<>();
              };
          if (session.getAttribute("cart") == null) session.setAttribute("cart", empty);
          return session.getAttribute("cart");
        };
    play(3, 1);
    assertFalse(differences.isEmpty());
  }
}
