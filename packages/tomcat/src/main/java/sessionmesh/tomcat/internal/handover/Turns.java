package sessionmesh.tomcat.internal.handover;

import java.util.ArrayList;
import java.util.List;
import sessionmesh.tomcat.internal.sidecar.TurnConnection;
import sessionmesh.tomcat.internal.sidecar.TurnConnection.Recall;

/**
 * The turns of one session's clients. Its monitor guards the list and each {@link Turn#userCount},
 * and no other lock is taken under it.
 */
public final class Turns {
  /** A browser, and the few programs to which a site passes its cookie. */
  static final int CLIENTS_MAX = 8;

  private final List<Turn> turns = new ArrayList<>(0);

  /**
   * Returns a client's turn, which stays in the list until {@link #leave}. To make room, it drops
   * the turns that are not in use, so their clients ask again. Null if all are in use.
   */
  synchronized Turn use(int client, TurnConnection connection) {
    Turn turn = find(client);
    if (turn == null) {
      if (turns.size() == CLIENTS_MAX) dropUnused();
      if (turns.size() == CLIENTS_MAX) return null;
      turn = new Turn(client, connection);
      turns.add(turn);
    }
    turn.userCount++;
    return turn;
  }

  synchronized void leave(Turn turn) {
    turn.userCount--;
  }

  /** Gives up the turns that no request uses. */
  public synchronized void dropUnused() {
    turns.removeIf(each -> each.userCount == 0);
  }

  void onRecall(int client, Recall recall) {
    Turn turn = find(client);
    if (turn == null) recall.free();
    else turn.onRecall(recall);
  }

  private synchronized Turn find(int client) {
    for (Turn each : turns) if (each.client == client) return each;
    return null;
  }
}
