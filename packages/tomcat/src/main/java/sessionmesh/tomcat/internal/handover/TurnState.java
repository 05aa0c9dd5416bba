package sessionmesh.tomcat.internal.handover;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;

/**
 * The rules of one {@link Turn}. They are Ricart and Agrawala's mutual exclusion (1981), in which a
 * Tomcat keeps its turn until another asks.
 *
 * <pre>
 *   idle, without the turn ── a request ──▶ asking ── all have answered ──▶ held
 *            ▲                                                              │  ▲
 *            └──── a recall ──── idle, with the turn ◀── the last one ends ─┘  │
 *                                        └─────────────── a request ───────────┘
 * </pre>
 *
 * <p>This class has no thread, clock or socket, so that a test can try all orders of its inputs.
 * The caller passes the time, and the connection's <em>epoch</em>, which changes whenever a recall
 * may have been missed. A method that returns recalls has yielded to them, and the caller frees
 * them.
 *
 * @param <R> a request
 * @param <C> a recall, which is another Tomcat's question
 */
class TurnState<R, C> {
  static final long STAND_BACK_MS = 500;
  private static final long STAND_BACK_MS_MAX = 2_000;

  /** The sidecars end a wait. This Tomcat does so this much later, in case its own is frozen. */
  private static final long SIDECAR_MARGIN_MS = 500;

  private static final long NANOS_PER_MS = 1_000_000;

  /** A connection's epochs are not negative. */
  private static final long NO_TURN = -1;

  /** What a waiting request does next. After all but the first, it calls {@link #advance} again. */
  enum Step {
    /** It holds the session. */
    HOLD,
    /** It sleeps while it {@link #isBlocked} by the running requests, until its deadline. */
    STAND_BACK,
    /** It sends a question, and calls {@link #onAsked}. */
    ASK,
    /** It sleeps while it {@link #isBlocked} by the open question, until its deadline. */
    AWAIT_ANSWER,
    /** It withdraws the question, and calls {@link #onAnswer} with no epoch. */
    GIVE_UP
  }

  /** One question to the other Tomcats, for all requests that come before its answer. */
  static final class Question<R> {
    private final String note;
    private final long deadlineNanos;
    private final List<R> waiters = new ArrayList<>(2);
    private boolean isOverdue;

    /**
     * Whether this Tomcat has let another go on meanwhile. That one may never have heard this
     * question, and may keep its turn. So the answer admits the waiters, and grants no turn.
     */
    private boolean isOvertaken;

    Question(String note, long waitMs, long nowNanos) {
      this.note = note;
      deadlineNanos = nowNanos + (waitMs + SIDECAR_MARGIN_MS) * NANOS_PER_MS;
    }
  }

  /** One request's way to holding the session. */
  static final class Wait<R> {
    private final R request;
    private long deadlineNanos;

    /** Null until the request awaits an answer. */
    private Question<R> question;

    private Wait(R request, long deadlineNanos) {
      this.request = request;
      this.deadlineNanos = deadlineNanos;
    }

    long deadlineNanos() {
      return deadlineNanos;
    }

    Question<R> question() {
      return question;
    }

    /** Whether a request on another Tomcat may still be running. */
    boolean isOverdue() {
      return question != null && question.isOverdue;
    }
  }

  private final Function<C, String> noteOf;
  private final List<R> holders = new ArrayList<>(1);
  private final List<C> deferred = new ArrayList<>(0);
  private Question<R> question;

  /** This Tomcat has the turn while the connection is in this epoch. */
  private long turnEpoch = NO_TURN;

  /** The latest period in which new requests stood back; 0 until one has, for these recalls. */
  private long standBackMs;

  private long standBackEndNanos;

  /** Of two questions at the same time, the one whose note sorts lower goes first. */
  TurnState(Function<C, String> noteOf) {
    this.noteOf = noteOf;
  }

  // This Tomcat's requests

  /** Takes the turn at a session that no other Tomcat knows yet. */
  void takeUnasked(long epoch) {
    turnEpoch = epoch;
  }

  /** Lets a request hold the session if that needs no wait. */
  boolean tryHold(R request, long epoch) {
    return isUncontested(epoch) && holders.add(request);
  }

  /** A request never asks beside running ones: they could need a lock that it has taken. */
  boolean isUncontested(long epoch) {
    boolean hasTurn = turnEpoch == epoch || !holders.isEmpty();
    return hasTurn && question == null && deferred.isEmpty();
  }

  /**
   * While another Tomcat waits, new requests stand back for the running ones to end, or an unbroken
   * stream of requests would keep the turn. They then join, because the running ones may be slow.
   *
   * <p>The running ones may also need a lock that a new request has taken, as {@code jsp:useBean}
   * does. So all new requests share one period, and the next begins only after a pause. It is twice
   * as long, to outlast slower pages.
   */
  Wait<R> beginWait(R request, long nowNanos) {
    if (!keepsOthersWaiting()) return new Wait<>(request, nowNanos);
    if (standBackMs == 0 || nowNanos - standBackEndNanos >= STAND_BACK_MS * NANOS_PER_MS) {
      standBackMs = Math.min(Math.max(2 * standBackMs, STAND_BACK_MS), STAND_BACK_MS_MAX);
      standBackEndNanos = nowNanos + standBackMs * NANOS_PER_MS;
    }
    return new Wait<>(request, standBackEndNanos);
  }

  Step advance(Wait<R> wait, long epoch, long nowNanos) {
    boolean isDue = nowNanos - wait.deadlineNanos >= 0;
    if (wait.question != null) {
      if (!isBlocked(wait)) return Step.HOLD;
      return isDue ? Step.GIVE_UP : Step.AWAIT_ANSWER;
    }
    if (isBlocked(wait) && !isDue) return Step.STAND_BACK;
    if (!holders.isEmpty() || isUncontested(epoch)) {
      holders.add(wait.request);
      return Step.HOLD;
    }
    if (question == null) return Step.ASK;
    question.waiters.add(wait.request);
    wait.question = question;
    wait.deadlineNanos = question.deadlineNanos;
    return Step.AWAIT_ANSWER;
  }

  boolean isBlocked(Wait<R> wait) {
    return wait.question == null ? keepsOthersWaiting() : isOpen(wait.question);
  }

  private boolean keepsOthersWaiting() {
    return !holders.isEmpty() && !deferred.isEmpty();
  }

  List<C> leave(R request) {
    return holders.remove(request) ? yieldWherePossible() : Collections.emptyList();
  }

  int holderCount() {
    return holders.size();
  }

  // This Tomcat's question

  void onAsked(Question<R> asked) {
    question = asked;
  }

  /** Ends the wait of a request whose sidecar carries no questions. It holds the session. */
  void onUnableToAsk(Wait<R> wait) {
    holders.add(wait.request);
  }

  boolean isOpen(Question<R> asked) {
    return question == asked;
  }

  /**
   * Admits the requests that wait for the open question.
   *
   * @param epoch in which the question was sent; negative if the sidecar has not answered
   */
  List<C> onAnswer(long epoch, boolean isOverdue) {
    Question<R> answered = question;
    question = null;
    answered.isOverdue = isOverdue;
    turnEpoch = answered.isOvertaken ? NO_TURN : epoch;
    holders.addAll(answered.waiters);
    return yieldWherePossible();
  }

  // The other Tomcats' questions

  /** Returns true if this Tomcat has yielded to the recall, and false if it has deferred it. */
  boolean onRecall(C recall) {
    if (!canYieldTo(recall)) {
      deferred.add(recall);
      return false;
    }
    yieldTurn();
    return true;
  }

  /** The other Tomcat has stopped waiting, so no Tomcat waits for the running requests again. */
  List<C> onOverdue(C recall) {
    if (!deferred.remove(recall)) return Collections.emptyList();
    yieldTurn();
    holders.clear();
    List<C> freed = new ArrayList<>();
    freed.add(recall);
    freed.addAll(yieldWherePossible());
    return freed;
  }

  List<C> deferredRecalls() {
    return new ArrayList<>(deferred);
  }

  private List<C> yieldWherePossible() {
    List<C> freed = deferred.isEmpty() ? Collections.emptyList() : new ArrayList<>();
    for (int at = deferred.size() - 1; at >= 0; at--) {
      if (!canYieldTo(deferred.get(at))) continue;
      freed.add(deferred.remove(at));
      yieldTurn();
    }
    if (deferred.isEmpty()) standBackMs = 0;
    return freed;
  }

  private boolean canYieldTo(C recall) {
    if (!holders.isEmpty()) return false;
    return question == null || noteOf.apply(recall).compareTo(question.note) < 0;
  }

  private void yieldTurn() {
    turnEpoch = NO_TURN;
    if (question != null) question.isOvertaken = true;
  }
}
