package sessionmesh.tomcat.embedded.history;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Patience;
import sessionmesh.tomcat.embedded.history.History.Step;

/**
 * Draws and plays a history on Tomcats that take turns. They decide the order: a request's first
 * use of an attribute may wait, and only the requests that are past it make further steps.
 */
final class Moves {
  private static final int OPEN_MAX = 5;
  private static final String ACTIONS =
      "look look set.x set.y remove.x add.cart add.cart add.basket bind.seat remove.seat"
          + " push.lines push.lines pop.lines set.theme forward error end end end end end";

  /** How many requests began to use the session while one on another Tomcat held it. */
  int overlapCount;

  private final SplittableRandom random;
  private final List<Machine> machines;
  private final Browser user = new Browser();
  private final List<Step> steps = new ArrayList<>();
  private final List<Map<String, String>> results = new ArrayList<>();

  /** Requests that have loaded the session, and have not used an attribute yet. */
  private final Map<String, Click> arrived = new LinkedHashMap<>();

  private final Map<String, Click> waiting = new LinkedHashMap<>();
  private final Map<String, Click> holding = new LinkedHashMap<>();

  Moves(long seed, List<Machine> machines) throws Exception {
    random = new SplittableRandom(seed);
    this.machines = machines;
    send("0");
    holding.put("0", arrived.remove("0"));
    for (String each : List.of("set.mark", "add.cart", "end")) perform("0", each);
    int count = random.nextInt(4, 12);
    for (int sent = 0; sent < count || openCount() > 0; ) {
      if (openCount() == 0 && random.nextInt(10) == 0) chore();
      if (sent < count && openCount() < OPEN_MAX && (openCount() == 0 || random.nextInt(3) == 0))
        send(Integer.toString(++sent));
      else advance();
    }
    send("99");
    holding.put("99", arrived.remove("99"));
    for (String each : List.of("look", "end")) perform("99", each);
    for (var each : machines.get(0).sessions()) each.expire();
    for (Machine each : machines) each.takeLeftovers();
  }

  /** The steps in the order in which they ran. */
  History history() {
    return new History(steps);
  }

  List<String> differencesFrom(Machine plain) throws Exception {
    List<Step> onOne = new ArrayList<>();
    for (Step each : steps) onOne.add(each.sends() ? new Step(each.actor(), "A/") : each);
    Play right = new Play(new History(onOne), plain, plain);
    List<String> differences = new ArrayList<>();
    for (int at = 0; at < steps.size(); at++) {
      Map<String, String> seen = withoutBirth(results.get(at));
      Map<String, String> expected = withoutBirth(right.results.get(at));
      if (!seen.equals(expected))
        differences.add(steps.get(at) + " gives " + seen + ", not " + expected);
    }
    return differences;
  }

  /** We call the listener at a session's first use, which can be a later step. */
  private static Map<String, String> withoutBirth(Map<String, String> result) {
    Map<String, String> rest = new HashMap<>(result);
    rest.remove(Shop.BORN);
    return rest;
  }

  private int openCount() {
    return arrived.size() + waiting.size() + holding.size();
  }

  private void chore() throws Exception {
    boolean isRestart = random.nextInt(10) == 0;
    if (isRestart) machines.get(1).chore("restart");
    else machines.get(random.nextInt(machines.size())).chore(oneOf(List.of("watch", "reload")));
  }

  private void send(String actor) throws Exception {
    int tomcat = random.nextInt(machines.size());
    Click click = new Click(machines.get(tomcat), steps.size());
    note(actor, (char) ('A' + tomcat) + "/", click.send("/", user));
    arrived.put(actor, click);
  }

  private void advance() throws Exception {
    if (!arrived.isEmpty() && (holding.isEmpty() || random.nextBoolean())) {
      String actor = oneOf(arrived.keySet());
      Click click = arrived.remove(actor);
      if (holding.values().stream().anyMatch(each -> !each.machine.equals(click.machine)))
        overlapCount++;
      click.begin("use");
      waiting.put(actor, click);
      // Give a request that wrongly does not wait the time to show that.
      Thread.sleep(5);
    } else if (holding.isEmpty()) {
      Patience.until(
          "one gets its turn", () -> waiting.values().stream().anyMatch(Click::hasResult));
    } else {
      perform(oneOf(holding.keySet()), oneOf(List.of(ACTIONS.split(" "))));
    }
    for (String actor : new ArrayList<>(waiting.keySet())) {
      if (!waiting.get(actor).hasResult()) continue;
      holding.put(actor, waiting.remove(actor));
      note(actor, "use", holding.get(actor).nextResult());
    }
  }

  private void perform(String actor, String action) throws Exception {
    Click click = holding.get(actor);
    note(actor, action, click.perform(action, steps.size()));
    if (click.isOver) user.cookies.putAll(holding.remove(actor).cookies());
  }

  private void note(String actor, String action, Map<String, String> result) {
    steps.add(new Step(actor, action));
    results.add(result);
  }

  private String oneOf(Collection<String> words) {
    return new ArrayList<>(words).get(random.nextInt(words.size()));
  }
}
