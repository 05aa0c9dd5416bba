package sessionmesh.tomcat.internal.handover;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import sessionmesh.tomcat.internal.handover.ThreeTomcats.Event;
import sessionmesh.tomcat.internal.handover.ThreeTomcats.Kind;
import sessionmesh.tomcat.internal.handover.ThreeTomcats.Recall;
import sessionmesh.tomcat.internal.handover.ThreeTomcats.Request;

/**
 * Tries every order of events for {@link ThreeTomcats}, until the clicks and the faults are used up
 * and nothing more can happen. It goes breadth first, so a failure has a shortest history.
 */
final class TurnSearch {
  /** What a search has reached, so that a test can tell that its checks had something to check. */
  record Result(int stateCount, int eventsMax, Set<Kind> kinds) {}

  private record History(History before, Event last) {
    List<Event> events() {
      List<Event> events = before == null ? new ArrayList<>() : before.events();
      if (last != null) events.add(last);
      return events;
    }
  }

  private final Supplier<TurnState<Request, Recall>> rules;
  private final int clicks;
  private final int faults;

  TurnSearch(Supplier<TurnState<Request, Recall>> rules, int clicks, int faults) {
    this.rules = rules;
    this.clicks = clicks;
    this.faults = faults;
  }

  static TurnState<Request, Recall> realRules() {
    return new TurnState<>(Recall::note);
  }

  /** Throws an {@link AssertionError} that begins with the broken rule, and lists the events. */
  Result run() {
    Set<Long> seen = new HashSet<>();
    Set<Kind> kinds = EnumSet.noneOf(Kind.class);
    Deque<History> open = new ArrayDeque<>(List.of(new History(null, null)));
    int eventsMax = 0;
    while (!open.isEmpty()) {
      History history = open.remove();
      List<Event> events = history.events();
      eventsMax = events.size();
      for (Event next : play(events).possibleEvents()) {
        ThreeTomcats site = play(events);
        History longer = new History(history, next);
        kinds.add(next.kind());
        try {
          site.apply(next);
          if (!seen.add(Fingerprint.of(site))) continue;
          site.check();
        } catch (AssertionError broken) {
          throw new AssertionError(broken.getMessage() + ", after " + longer.events(), broken);
        }
        open.add(longer);
      }
    }
    return new Result(seen.size(), eventsMax, kinds);
  }

  private ThreeTomcats play(List<Event> events) {
    ThreeTomcats site = new ThreeTomcats(rules, clicks, faults);
    for (Event each : events) site.apply(each);
    return site;
  }
}
