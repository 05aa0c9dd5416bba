package sessionmesh.tomcat.internal.handover;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import sessionmesh.tomcat.internal.handover.TurnState.Question;
import sessionmesh.tomcat.internal.handover.TurnState.Step;
import sessionmesh.tomcat.internal.handover.TurnState.Wait;

/**
 * One user's session on three Tomcats, of which A has created it. Each has a real {@link
 * TurnState}. Their threads, connections and sidecars are modelled. Messages arrive in any order,
 * and time passes only in the event {@link Kind#TIME_PASSES}.
 */
final class ThreeTomcats {
  static final String TWO_HOLDERS = "two Tomcats hold the session on a sound network";
  static final String TWO_TURNS = "two Tomcats keep the turn after the recovery";
  static final String LATE_WAIT = "a wait outlasts its deadline";
  static final String DEADLOCK = "only a deadline can end a wait on a sound network";
  static final String STICKY_ASKS = "a sticky user waits or asks";

  private static final long MS = 1_000_000;
  private static final long WAIT_MS = 5_000;
  private static final long STAND_BACK_NANOS_MAX = 2_000 * MS;
  private static final long ANSWER_NANOS_MAX = (WAIT_MS + 500) * MS;
  private static final long NEVER = Long.MAX_VALUE;
  private static final long NO_EPOCH = -1;

  enum Kind {
    CLICK,
    REQUEST_WAKES,
    REQUEST_ENDS,
    RECALL_ARRIVES,
    RECALL_IS_OVERDUE,
    ANSWER_ARRIVES,
    /** Up to the next deadline. The first time that this is a question's, it counts as a fault. */
    TIME_PASSES,
    LINK_BREAKS,
    LINK_OPENS,
    SIDECAR_CRASHES,
    TOMCAT_GIVES_UP,
    TOMCAT_RECONNECTS
  }

  /** {@code which} is a place in one of the Tomcat's lists, or another Tomcat. */
  record Event(Kind kind, int tomcat, int which) {
    @Override
    public String toString() {
      return kind + " " + (char) ('A' + tomcat) + which;
    }
  }

  static final class Request {
    /** Null once the request runs. */
    private Wait<Request> wait;

    /** The checker's own deadline for the current sleep. */
    private long dueNanos;

    private boolean hasAwaitedAnswer;
  }

  /** A question at one of the other Tomcats, from when it is sent until it is freed. */
  static final class Recall {
    private final String note;
    private final int from;

    /** The question that awaits this recall; null if none does, or the answer would be lost. */
    private Ask ask;

    /** Whether the Tomcat has heard and deferred it. */
    private boolean isDeferred;

    private long deadlineNanos = NEVER;

    private Recall(Ask ask, int from) {
      this.note = ask.note;
      this.from = from;
      this.ask = ask;
    }

    String note() {
      return note;
    }
  }

  /** A Tomcat's open question. */
  private static final class Ask {
    final String note;

    /** When the sidecar answers at the latest, unless it is frozen. */
    long deadlineNanos = NEVER;

    Ask(String note) {
      this.note = note;
    }
  }

  private static final class Tomcat {
    final int index;
    final TurnState<Request, Recall> state;
    final List<Request> requests = new ArrayList<>();

    /** Those on their way here, and the deferred ones. */
    final List<Recall> recalls = new ArrayList<>();

    Ask ask;
    long epoch;
    int lamportTime;
    boolean isConnected = true;
    boolean hasGivenUp;

    /** A bit for each Tomcat to whose sidecar this one's has no link. */
    int unlinked;

    /** Whether it has heard no recall and kept its sidecar since it last asked. */
    boolean isUndisturbed;

    Tomcat(int index, TurnState<Request, Recall> state) {
      this.index = index;
      this.state = state;
    }

    boolean isLinkedTo(int other) {
      return (unlinked & 1 << other) == 0;
    }
  }

  private final List<Tomcat> tomcats = new ArrayList<>();
  private int clicksLeft;
  private int faultsLeft;
  private boolean isSound = true;
  private boolean isSlow;
  private long nowNanos;

  ThreeTomcats(Supplier<TurnState<Request, Recall>> rules, int clicks, int faults) {
    for (int index = 0; index < 3; index++) tomcats.add(new Tomcat(index, rules.get()));
    clicksLeft = clicks;
    faultsLeft = faults;
    Tomcat creator = tomcats.get(0);
    creator.state.takeUnasked(creator.epoch);
    creator.isUndisturbed = true;
  }

  // What can happen

  List<Event> possibleEvents() {
    List<Event> events = ordinaryEvents();
    for (Tomcat each : tomcats) {
      // Without a usable connection, a request takes no turn.
      if (clicksLeft > 0 && !each.hasGivenUp) events.add(new Event(Kind.CLICK, each.index, 0));
      if (faultsLeft == 0) continue;
      events.add(new Event(Kind.SIDECAR_CRASHES, each.index, 0));
      for (int other = each.index + 1; other < tomcats.size(); other++)
        if (each.isLinkedTo(other)) events.add(new Event(Kind.LINK_BREAKS, each.index, other));
    }
    // A thread that can wake does so before more time passes. A sidecar may be frozen.
    boolean canWake = events.stream().anyMatch(each -> each.kind == Kind.REQUEST_WAKES);
    boolean isAllowed = isSlow || faultsLeft > 0 || nextDeadline() < nextSidecarDeadline();
    if (!canWake && isAllowed && nextDeadline() != NEVER)
      events.add(new Event(Kind.TIME_PASSES, 0, 0));
    return events;
  }

  /** The events that need no click, fault or time. */
  private List<Event> ordinaryEvents() {
    List<Event> events = new ArrayList<>();
    for (Tomcat each : tomcats) {
      int index = each.index;
      for (int at = 0; at < each.requests.size(); at++) {
        Wait<Request> wait = each.requests.get(at).wait;
        if (wait == null) events.add(new Event(Kind.REQUEST_ENDS, index, at));
        else if (!each.state.isBlocked(wait) || wait.deadlineNanos() <= nowNanos)
          events.add(new Event(Kind.REQUEST_WAKES, index, at));
      }
      for (int at = 0; at < each.recalls.size(); at++) {
        Recall recall = each.recalls.get(at);
        if (recall.deadlineNanos <= nowNanos)
          events.add(new Event(Kind.RECALL_IS_OVERDUE, index, at));
        else if (!recall.isDeferred && each.isLinkedTo(recall.from))
          events.add(new Event(Kind.RECALL_ARRIVES, index, at));
      }
      if (each.ask != null && each.isConnected && canAnswer(each))
        events.add(new Event(Kind.ANSWER_ARRIVES, index, 0));
      for (int other = index + 1; other < tomcats.size(); other++)
        if (!each.isLinkedTo(other)) events.add(new Event(Kind.LINK_OPENS, index, other));
      if (each.isConnected) continue;
      events.add(new Event(Kind.TOMCAT_RECONNECTS, index, 0));
      if (!each.hasGivenUp) events.add(new Event(Kind.TOMCAT_GIVES_UP, index, 0));
    }
    return events;
  }

  private boolean canAnswer(Tomcat asker) {
    return asker.ask.deadlineNanos <= nowNanos || !awaitsPeer(asker);
  }

  /** A sidecar does not await a peer to which it has no link. */
  private boolean awaitsPeer(Tomcat asker) {
    for (Tomcat peer : tomcats) {
      for (Recall each : peer.recalls)
        if (each.ask == asker.ask && peer.isLinkedTo(asker.index)) return true;
    }
    return false;
  }

  private long nextSidecarDeadline() {
    long next = NEVER;
    for (Tomcat each : tomcats) {
      if (each.ask != null) next = earlier(next, each.ask.deadlineNanos);
      for (Recall recall : each.recalls) next = earlier(next, recall.deadlineNanos);
    }
    return next;
  }

  private long nextDeadline() {
    long next = nextSidecarDeadline();
    for (Tomcat each : tomcats) {
      for (Request request : each.requests)
        if (request.wait != null) next = earlier(next, request.wait.deadlineNanos());
    }
    return next;
  }

  private long earlier(long next, long deadlineNanos) {
    return deadlineNanos > nowNanos ? Math.min(next, deadlineNanos) : next;
  }

  // What an event does

  void apply(Event event) {
    Tomcat tomcat = tomcats.get(event.tomcat);
    switch (event.kind) {
      case CLICK -> click(tomcat);
      case REQUEST_WAKES -> advance(tomcat, tomcat.requests.get(event.which));
      case REQUEST_ENDS -> free(tomcat, tomcat.state.leave(tomcat.requests.remove(event.which)));
      case RECALL_ARRIVES -> hear(tomcat, tomcat.recalls.get(event.which));
      case RECALL_IS_OVERDUE -> endOverdue(tomcat, tomcat.recalls.get(event.which));
      case ANSWER_ARRIVES -> answer(tomcat, tomcat.epoch, awaitsPeer(tomcat));
      case TIME_PASSES -> passTime();
      case LINK_BREAKS -> {
        spendFault();
        breakLink(tomcat, tomcats.get(event.which));
      }
      case LINK_OPENS -> {
        tomcat.unlinked &= ~(1 << event.which);
        tomcats.get(event.which).unlinked &= ~(1 << tomcat.index);
      }
      case SIDECAR_CRASHES -> crash(tomcat);
      case TOMCAT_GIVES_UP -> {
        tomcat.hasGivenUp = true;
        if (tomcat.ask != null) answer(tomcat, NO_EPOCH, true);
      }
      case TOMCAT_RECONNECTS -> reconnect(tomcat);
    }
  }

  private void click(Tomcat tomcat) {
    clicksLeft--;
    Request request = new Request();
    tomcat.requests.add(request);
    if (tomcat.state.tryHold(request, tomcat.epoch)) return;
    require(!tomcat.isUndisturbed || tomcat.ask != null, STICKY_ASKS);
    request.wait = tomcat.state.beginWait(request, nowNanos);
    request.dueNanos = nowNanos + STAND_BACK_NANOS_MAX;
    advance(tomcat, request);
  }

  /** Does what {@link Turn#awaitHold} does, up to the next sleep. */
  private void advance(Tomcat tomcat, Request request) {
    Step step = tomcat.state.advance(request.wait, tomcat.epoch, nowNanos);
    switch (step) {
      case HOLD -> run(request);
      case ASK -> ask(tomcat, request);
      case GIVE_UP -> answer(tomcat, NO_EPOCH, true);
      case STAND_BACK, AWAIT_ANSWER -> {
        if (step == Step.AWAIT_ANSWER && !request.hasAwaitedAnswer) {
          request.hasAwaitedAnswer = true;
          request.dueNanos = nowNanos + ANSWER_NANOS_MAX;
        }
        long untilNanos = request.wait.deadlineNanos();
        require(untilNanos <= request.dueNanos, LATE_WAIT);
        // A request may join a question at its very deadline. It then gives up at once.
        if (untilNanos <= nowNanos) {
          Step next = tomcat.state.advance(request.wait, tomcat.epoch, nowNanos);
          require(next == Step.GIVE_UP, LATE_WAIT);
        }
      }
    }
  }

  private static void run(Request request) {
    request.wait = null;
    request.dueNanos = 0;
    request.hasAwaitedAnswer = false;
  }

  private void ask(Tomcat tomcat, Request request) {
    if (tomcat.hasGivenUp) {
      tomcat.state.onUnableToAsk(request.wait);
      run(request);
      return;
    }
    tomcat.lamportTime++;
    tomcat.ask = new Ask(new String(new char[] {(char) tomcat.lamportTime, (char) tomcat.index}));
    tomcat.isUndisturbed = tomcat.isConnected;
    tomcat.state.onAsked(new Question<>(tomcat.ask.note, WAIT_MS, nowNanos));
    if (tomcat.isConnected) send(tomcat);
    advance(tomcat, request);
  }

  private void send(Tomcat asker) {
    asker.ask.deadlineNanos = nowNanos + WAIT_MS * MS;
    for (Tomcat peer : tomcats)
      if (peer.index != asker.index) peer.recalls.add(new Recall(asker.ask, asker.index));
  }

  private void hear(Tomcat tomcat, Recall recall) {
    if (tomcat.isConnected) {
      tomcat.lamportTime = Math.max(tomcat.lamportTime, recall.note.charAt(0));
      tomcat.isUndisturbed = false;
      recall.isDeferred = !tomcat.state.onRecall(recall);
    }
    if (recall.isDeferred) recall.deadlineNanos = nowNanos + WAIT_MS * MS;
    else tomcat.recalls.remove(recall);
  }

  private static void endOverdue(Tomcat tomcat, Recall recall) {
    tomcat.recalls.remove(recall);
    free(tomcat, tomcat.state.onOverdue(recall));
  }

  private static void free(Tomcat tomcat, List<Recall> freed) {
    tomcat.recalls.removeAll(freed);
  }

  private void answer(Tomcat asker, long epoch, boolean isOverdue) {
    for (Tomcat peer : tomcats) {
      for (Recall each : peer.recalls) if (each.ask == asker.ask) each.ask = null;
    }
    asker.ask = null;
    asker.isUndisturbed &= epoch != NO_EPOCH;
    free(asker, asker.state.onAnswer(epoch, isOverdue));
    // The waiters hold the session already, so the moment at which they wake changes nothing.
    for (Request each : asker.requests) if (each.hasAwaitedAnswer) advance(asker, each);
  }

  private void passTime() {
    long next = nextDeadline();
    if (!isSlow && next == nextSidecarDeadline()) {
      spendFault();
      isSlow = true;
    }
    nowNanos = next;
  }

  private void spendFault() {
    faultsLeft--;
    isSound = false;
  }

  private static void breakLink(Tomcat one, Tomcat other) {
    loseAnswer(one, other);
    loseAnswer(other, one);
  }

  /** The next link repeats the open question, and those that the peer has not heard. */
  private static void loseAnswer(Tomcat asker, Tomcat peer) {
    asker.unlinked |= 1 << peer.index;
    boolean isOnItsWay = false;
    for (Recall each : peer.recalls) {
      if (each.from != asker.index || each.ask == null) continue;
      if (each.isDeferred) each.ask = null;
      else isOnItsWay = true;
    }
    if (asker.ask != null && asker.isConnected && !isOnItsWay)
      peer.recalls.add(new Recall(asker.ask, asker.index));
  }

  /** The sidecar forgets its questions, and its Tomcat lets all deferred recalls go. */
  private void crash(Tomcat tomcat) {
    spendFault();
    tomcat.isConnected = false;
    tomcat.isUndisturbed = false;
    tomcat.epoch++;
    if (tomcat.ask != null) tomcat.ask.deadlineNanos = NEVER;
    for (Tomcat peer : tomcats) {
      if (peer.index == tomcat.index) continue;
      peer.recalls.removeIf(each -> each.from == tomcat.index && !each.isDeferred);
      breakLink(tomcat, peer);
    }
    for (Recall each : new ArrayList<>(tomcat.recalls))
      if (each.isDeferred) endOverdue(tomcat, each);
  }

  private void reconnect(Tomcat tomcat) {
    tomcat.isConnected = true;
    tomcat.hasGivenUp = false;
    tomcat.epoch++;
    if (tomcat.ask != null) send(tomcat);
  }

  // What must hold

  void check() {
    int holderCount = 0;
    int turnCount = 0;
    boolean isAnyWaiting = false;
    for (Tomcat each : tomcats) {
      boolean isRunning = each.requests.stream().anyMatch(request -> request.wait == null);
      boolean hasTurn = each.state.isUncontested(each.epoch);
      if (isRunning || hasTurn) holderCount++;
      if (hasTurn) turnCount++;
      isAnyWaiting |= each.requests.stream().anyMatch(request -> request.wait != null);
    }
    require(!isSound || holderCount <= 1, TWO_HOLDERS);
    if (!ordinaryEvents().isEmpty()) return;
    require(!isSound || !isAnyWaiting, DEADLOCK);
    require(turnCount <= 1, TWO_TURNS);
  }

  private static void require(boolean isKept, String rule) {
    if (!isKept) throw new AssertionError(rule);
  }
}
