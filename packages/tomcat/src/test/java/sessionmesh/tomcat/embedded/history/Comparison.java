package sessionmesh.tomcat.embedded.history;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import sessionmesh.tomcat.embedded.history.History.Step;

/** Compares each result on two of our Tomcats with that on one plain Tomcat, name by name. */
final class Comparison {
  final List<String> faults = new ArrayList<>();
  final Set<Allowance> allowed = EnumSet.noneOf(Allowance.class);

  private final List<Step> steps;
  private final Play ours;

  Comparison(History history, Play plain, Play ours) {
    steps = history.steps();
    this.ours = ours;
    faults.addAll(ours.faults);
    if (plain.hasSparedCookie) allowed.add(Allowance.OLD_ID);
    if (ours.hasSparedCookie) allowed.add(Allowance.ROUTE);
    for (int at = 0; at <= steps.size(); at++) {
      if (!compare(at, plain.results.get(at), ours.results.get(at))) return;
    }
  }

  /** Returns false if the two sites have taken different ways, which cannot be compared further. */
  private boolean compare(int at, Map<String, String> right, Map<String, String> seen) {
    Set<String> names = new TreeSet<>(right.keySet());
    names.addAll(seen.keySet());
    names.removeIf(name -> Objects.equals(right.get(name), seen.get(name)));
    for (String name : names) {
      Allowance reason = ofName(name, at);
      if (reason == null) reason = ofSession(at, History.MARK.equals(name), seen.containsKey(name));
      if (reason == null) {
        String step = at < steps.size() ? steps.get(at).toString() : "the last look";
        faults.add(step + " gives " + seen + ", not " + right);
        return false;
      }
      allowed.add(reason);
    }
    return !names.contains("page") && !names.contains("status");
  }

  /** Why one value may differ at this place; null if it may not. */
  private Allowance ofName(String name, int at) {
    Click reader = at < steps.size() ? ours.clicks.get(steps.get(at).actor()) : null;
    if (anyCrossing((one, other) -> one.equals(reader) && writes(other, name, at)))
      return Allowance.UNSEEN;
    // Two logins write the same value.
    boolean isLogin = "user".equals(name);
    if (!isLogin && anyCrossing((one, other) -> writes(one, name, at) && writes(other, name, at)))
      return Allowance.SAME_ATTRIBUTE;
    boolean isLate =
        anyCrossing(
            (one, other) ->
                writes(one, name, at)
                    && one.changes.isEmpty()
                    && changesId(other, Math.min(at, one.place)));
    return isLate ? Allowance.LATE_WRITE : null;
  }

  /** Why the browser may have another session by now. The mark tells whether it has its first. */
  private Allowance ofSession(int at, boolean isMark, boolean isSeen) {
    boolean isLost = isMark && !isSeen;
    boolean isRevived = isMark && isSeen && at == steps.size() && ours.hasEndedMarked();
    if (isRevived) return null;
    if (anyCrossing(
        (one, other) ->
            one.logouts.keySet().stream().anyMatch(each -> each <= at && each < other.place)))
      return Allowance.LATE_LOGOUT;
    // Each of two siblings has the mark, so a browser loses it only with a dropped cookie.
    boolean hasDrop = steps.stream().anyMatch(each -> "drop".equals(each.action()));
    boolean mayBeSibling = !isLost || hasDrop || at < steps.size();
    if (mayBeSibling && anyCrossing((one, other) -> changesId(one, at) && changesId(other, at)))
      return Allowance.SIBLING;
    boolean hasLogin =
        ours.clicks.values().stream()
            .anyMatch(
                each ->
                    writes(each, "principal", at)
                        || each.changes.stream()
                            .anyMatch(place -> place > each.firstPlace && place < at));
    boolean hasLateForm =
        ours.clicks.values().stream()
            .anyMatch(
                each ->
                    each.hasOldId
                        && each.firstPlace < at
                        && each.changes.contains(each.firstPlace));
    return hasLogin && hasLateForm && !isLost ? Allowance.FORM_AFTER_LOGIN : null;
  }

  private boolean anyCrossing(BiPredicate<Click, Click> condition) {
    for (Click one : ours.clicks.values()) {
      for (Click other : ours.clicks.values()) {
        if (one.crosses(other) && condition.test(one, other)) return true;
      }
    }
    return false;
  }

  private boolean writes(Click click, String name, int before) {
    // The login decides which page a request gets.
    String cause = name.matches("page|status") ? "principal" : name;
    return steps.subList(0, before).stream()
        .anyMatch(
            each -> click.equals(ours.clicks.get(each.actor())) && each.writes().contains(cause));
  }

  private static boolean changesId(Click click, int until) {
    return click.changes.stream().anyMatch(each -> each <= until);
  }
}
