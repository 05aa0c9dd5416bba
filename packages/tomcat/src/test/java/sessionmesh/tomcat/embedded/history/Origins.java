package sessionmesh.tomcat.embedded.history;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import sessionmesh.tomcat.embedded.history.Click.Write;
import sessionmesh.tomcat.embedded.history.History.Step;

/**
 * Finds junk, which no allowance excuses. A look must show one session of its history: what the
 * listener gave that session, and what requests have written to it.
 */
final class Origins {
  /** What Tomcat's FORM login gives a new session until the user has logged in. */
  private static final String FORM_IDLE = "120";

  private final List<Step> steps;
  private final Play play;
  private final List<Write> writes;

  Origins(History history, Play play) {
    steps = history.steps();
    this.play = play;
    writes = play.clicks.values().stream().flatMap(each -> each.writes.stream()).toList();
  }

  /** The request that began the session of this look; null if none did. */
  Click creatorOf(Map<String, String> seen) {
    String born = seen.getOrDefault(Shop.BORN, "");
    boolean isPlace = born.matches("\\d+") && Integer.parseInt(born) < steps.size();
    return isPlace ? play.clicks.get(steps.get(Integer.parseInt(born)).actor()) : null;
  }

  /** Whether the result at this place shows a whole session. */
  boolean isLook(int at) {
    Map<String, String> seen = play.results.get(at);
    if (at == steps.size()) return !seen.isEmpty();
    return "look".equals(steps.get(at).action())
        && !seen.isEmpty()
        && !seen.keySet().equals(Set.of("thrown"));
  }

  /** The names in the result at this place whose values come from nowhere. */
  Set<String> junkAt(int at) {
    Map<String, String> seen = play.results.get(at);
    Set<String> names = new TreeSet<>(seen.keySet());
    if (!isLook(at)) {
      names.removeIf(name -> isOfAnySession(name, seen.get(name), at));
      return names;
    }
    if (creatorOf(seen) == null) return Set.of(Shop.BORN);
    names.addAll(Shop.DEFAULTS.keySet());
    for (Write each : writes) names.add(each.name());
    names.add("new");
    names.removeIf(name -> isOfSession(name, seen, at));
    return names;
  }

  private boolean isOfAnySession(String name, String value, int at) {
    return name.matches("page|status|thrown")
        || value.equals(Shop.DEFAULTS.get(name))
        || writes.stream()
            .anyMatch(
                each ->
                    each.place() < at && each.name().equals(name) && value.equals(each.value()));
  }

  private boolean isOfSession(String name, Map<String, String> seen, int at) {
    String value = seen.get(name);
    if (Shop.BORN.equals(name)) return true;
    if ("principal".equals(name)) return "ada".equals(value) && hasStep("login|.*_check", at);
    if ("new".equals(name)) return isRightAboutNew(value, creatorOf(seen), at);
    if ("idle".equals(name) && FORM_IDLE.equals(value)) return hasStep(".*/secure", at);
    Set<String> values = new HashSet<>();
    values.add(Shop.DEFAULTS.get(name));
    for (Write each : writes) {
      boolean isOwn = each.born().equals(seen.get(Shop.BORN)) && each.name().equals(name);
      if (!isOwn || each.place() >= at) continue;
      // No request overlaps the first one, so nothing from before its writes comes back.
      if (each.place() < play.clicks.get("0").place) values.clear();
      values.add(each.value());
    }
    return values.contains(value);
  }

  /** A session is new until a request with it ends. Only a flush lets a second request have it. */
  private boolean isRightAboutNew(String value, Click creator, int at) {
    if (value != null) return "true".equals(value) && at <= creator.place;
    return at > creator.place || hasStep("flush", at);
  }

  private boolean hasStep(String pattern, int before) {
    return steps.subList(0, before).stream().anyMatch(each -> each.action().matches(pattern));
  }
}
