package sessionmesh.tomcat.embedded.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What one browser and two Tomcats do, in one line of steps:
 *
 * <pre>
 *   2:B/secure   request 2 goes to Tomcat B, with the cookies of that moment, and waits there
 *   2:B/~3       the same, but it arrives only while the next request waits for its third write
 *   2:set.x      its servlet does one thing (see Shop), until 2:end
 *   2:drop       the browser will ignore its response, as after a second click
 *   A:watch      a round of A's watcher. A:reload reloads the application, A:restart the sidecar
 *   A:connect    a plain A gets our Manager. A:move is a round of its mover, and A:force one that
 *                does not spare the sessions of running requests
 * </pre>
 */
record History(List<Step> steps) {
  /** Request 0 marks its session with this attribute, which no other request writes. */
  static final String MARK = "mark";

  /** Three writes change the id, and the next one saves the login. */
  private static final int SAVE_WRITE = 4;

  private static final String START = "0:A/ 0:set.mark 0:set.x 0:add.cart 0:bind.seat 0:end";
  private static final String USUAL =
      "look look look set.x set.y remove.x add.cart add.cart bind.seat remove.seat idle flush"
          + " forward error dispatch async look add.basket set.theme remove.theme remove.pass";

  /** `actor` is the number of a request, or the name of a Tomcat. */
  record Step(String actor, String action) {
    boolean isOfRequest() {
      return Character.isDigit(actor.charAt(0));
    }

    boolean sends() {
      return action.contains("/");
    }

    /** The write at which it arrives; 0 if it arrives at once. */
    int delay() {
      return action.contains("~") ? Integer.parseInt(action.split("~")[1]) : 0;
    }

    boolean changesId() {
      return action.matches("signIn|login|changeId|.*/secure|.*_check");
    }

    /** The names, of those that "look" shows, that it may change. */
    Set<String> writes() {
      if (action.contains(".")) return Set.of(action.substring(action.indexOf('.') + 1));
      if (action.matches("login|logout|.*_check")) return Set.of("principal");
      if (action.matches("idle|.*/secure")) return Set.of("idle");
      return action.startsWith("signIn") ? Set.of("user") : Set.of();
    }

    @Override
    public String toString() {
      return actor + ":" + action;
    }
  }

  /** The line leaves out request 0, which makes the session. */
  static History parse(String line) {
    return new History(
        Stream.of((START + " " + line).trim().split(" +"))
            .map(each -> new Step(each.split(":")[0], each.split(":")[1]))
            .toList());
  }

  static History draw(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    boolean isSticky = random.nextInt(3) == 0;
    String paths = random.nextInt(3) == 0 ? "/ /secure /secure /j_security_check" : "/";
    boolean drops = random.nextBoolean();
    int openMax = random.nextInt(1, 4);
    int count = random.nextInt(3, 8);
    List<String> line = new ArrayList<>();
    List<Integer> open = new ArrayList<>();
    String tomcat = "A";
    for (int sent = 0; sent < count || !open.isEmpty(); ) {
      int chore = random.nextInt(2_000);
      String kind = chore == 0 ? ":restart" : chore < 30 ? ":reload" : ":watch";
      if (chore < 250) line.add(oneOf("A B", random) + kind);
      if (open.isEmpty() || (sent < count && open.size() < openMax && random.nextInt(3) == 0)) {
        if (!isSticky || open.isEmpty()) tomcat = oneOf("A B", random);
        open.add(++sent);
        line.add(sent + ":" + tomcat + oneOf(paths, random));
        if (drops && random.nextInt(5) == 0) line.add(sent + ":drop");
        continue;
      }
      Integer request = open.get(random.nextInt(open.size()));
      String action = drawAction(random);
      if ("end".equals(action)) open.remove(request);
      line.add(request + ":" + action);
    }
    return parse(String.join(" ", line));
  }

  /** The same history, with further requests that arrive while a login waits for the mesh. */
  static History drawWithDelays(long seed) {
    SplittableRandom random = new SplittableRandom(~seed);
    List<Step> steps = new ArrayList<>(draw(seed).steps);
    // Last to first, so that no place moves before its turn.
    for (int at = steps.size() - 1; at >= 0; at--) {
      Step login = steps.get(at);
      if (!login.changesId() || random.nextInt(3) == 0) continue;
      int write = Math.min(random.nextInt(1, 6), SAVE_WRITE);
      int after = write == SAVE_WRITE ? gather(steps, at) : at + 1;
      String actor = Integer.toString(100 + at);
      for (int left = random.nextInt(1, 5); left >= 0; left--) {
        after = random.nextInt(after, Math.min(after + 3, steps.size()) + 1);
        String action = left == 0 ? "end" : drawAction(random);
        steps.add(after++, new Step(actor, action));
        if ("end".equals(action)) break;
      }
      String own = tomcatOf(login.actor, steps);
      String tomcat = random.nextBoolean() ? own : oneOf("A B", random);
      steps.add(at, new Step(actor, tomcat + "/~" + write));
    }
    return new History(steps);
  }

  /** The same history, on a Tomcat A that begins plain. Requests reach B only after the move. */
  static History drawWithConnect(long seed) {
    SplittableRandom random = new SplittableRandom(~seed);
    List<Step> drawn = draw(seed).steps;
    int first = parse("").steps.size();
    int connectAt = random.nextInt(first, drawn.size());
    List<Step> steps = new ArrayList<>();
    int openCount = 0;
    boolean hasMoved = false;
    for (int at = 0; at < drawn.size(); at++) {
      Step step = drawn.get(at);
      if (at == connectAt) steps.add(new Step("A", "connect"));
      if (at >= connectAt && !hasMoved && random.nextInt(3) == 0) {
        steps.add(new Step("A", random.nextInt(3) == 0 ? "force" : "move"));
        hasMoved = openCount == 0;
      }
      if (step.sends()) openCount++;
      if ("end".equals(step.action)) openCount--;
      if (hasMoved) steps.add(step);
      else if (step.isOfRequest()) steps.add(new Step(step.actor, step.action.replace("B/", "A/")));
    }
    steps.add(new Step("A", "move"));
    return new History(steps);
  }

  /** Lets the request of this step run to its end at once. Returns the place after that. */
  private static int gather(List<Step> steps, int at) {
    List<Step> later = steps.subList(at, steps.size());
    String actor = later.get(0).actor;
    List<Step> own = later.stream().filter(each -> each.actor.equals(actor)).toList();
    later.removeAll(own);
    later.addAll(0, own);
    return at + own.size();
  }

  private static String tomcatOf(String actor, List<Step> steps) {
    Step first = steps.stream().filter(each -> each.actor.equals(actor)).findFirst().orElseThrow();
    return first.action.substring(0, 1);
  }

  private static String drawAction(SplittableRandom random) {
    int percent = random.nextInt(100);
    if (percent < 3) return oneOf("invalidate signInAnew logout", random);
    if (percent < 15) return oneOf("signIn signIn login changeId", random);
    return percent < 45 ? "end" : oneOf(USUAL, random);
  }

  private static String oneOf(String words, SplittableRandom random) {
    String[] all = words.split(" ");
    return all[random.nextInt(all.length)];
  }

  /** The histories that lack one of its requests, and then those that lack one step. */
  List<History> smaller() {
    List<History> all = new ArrayList<>();
    for (int at = 0; at < steps.size(); at++) {
      Step step = steps.get(at);
      if ("0".equals(step.actor) || "end".equals(step.action)) continue;
      List<Step> rest = new ArrayList<>(steps);
      if (step.sends()) rest.removeIf(each -> each.actor.equals(step.actor));
      else rest.remove(at);
      all.add(step.sends() ? 0 : all.size(), new History(rest));
    }
    return all;
  }

  @Override
  public String toString() {
    return steps.stream()
        .filter(each -> !"0".equals(each.actor))
        .map(Step::toString)
        .collect(Collectors.joining(" "));
  }
}
