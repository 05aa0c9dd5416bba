package sessionmesh.tomcat.internal.live;

import java.util.AbstractMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.apache.catalina.Session;

/**
 * Replaces the session map of one of Tomcat's own Managers, so that its {@code findSession} asks
 * us. A subclass could not do that, because the Manager outlives our part in it.
 */
public final class RedirectedSessions extends AbstractMap<String, Session> {
  private final Map<String, Session> own;
  private final Function<String, Session> finder;
  private final IntSupplier otherCount;

  /**
   * Wraps the Manager's own map.
   *
   * @param finder answers every lookup, also for the sessions in {@code own}
   * @param otherCount how many sessions count as active besides those in {@code own}
   */
  public RedirectedSessions(
      Map<String, Session> own, Function<String, Session> finder, IntSupplier otherCount) {
    this.own = own;
    this.finder = finder;
    this.otherCount = otherCount;
  }

  /** Returns a Manager's own map, whether or not it is wrapped. */
  public static Map<String, Session> ownOf(Map<String, Session> sessions) {
    return sessions instanceof RedirectedSessions ? ((RedirectedSessions) sessions).own : sessions;
  }

  @Override
  public Session get(Object id) {
    return finder.apply((String) id);
  }

  @Override
  public int size() {
    return own.size() + otherCount.getAsInt();
  }

  @Override
  public boolean containsKey(Object id) {
    return own.containsKey(id);
  }

  @Override
  public Session put(String id, Session session) {
    return own.put(id, session);
  }

  @Override
  public Session remove(Object id) {
    return own.remove(id);
  }

  @Override
  public Set<Entry<String, Session>> entrySet() {
    return own.entrySet();
  }
}
