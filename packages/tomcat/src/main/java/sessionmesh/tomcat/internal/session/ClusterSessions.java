package sessionmesh.tomcat.internal.session;

import java.lang.ref.SoftReference;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.AbstractMap;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;
import org.apache.catalina.Session;
import sessionmesh.tomcat.MeshUnavailableException;
import sessionmesh.tomcat.internal.container.Application;
import sessionmesh.tomcat.internal.request.Exchange;
import sessionmesh.tomcat.internal.session.SessionSync.Verdict;
import sessionmesh.tomcat.internal.sidecar.MeshClient;
import sessionmesh.tomcat.internal.value.UnsealedFields;

/**
 * An application's sessions on all Tomcats, as the map that {@code ManagerBase} uses to answer the
 * Manager application and JMX. Reading a session through this map does not renew it.
 *
 * <p>While the sidecar is down, the map lists only this Tomcat's cached sessions, so that the first
 * page of the Manager application still works.
 *
 * <p>The class needs no lock: its mutable fields are volatile, and only cache the last listing.
 */
public final class ClusterSessions extends AbstractMap<String, Session> {
  /**
   * Recent listings that took several commands, shared by all applications. They are cached because
   * a listing scans all keys of the sidecar.
   */
  private static final Map<String, SoftReference<MeshClient.Listing>> LONG_LISTINGS =
      new ConcurrentHashMap<>();

  private static final long LISTING_KEPT_MS = 10_000;

  /**
   * How many sessions a listing loads at once. The others are loaded on first use, because Tomcat
   * often lists sessions only to count them.
   */
  private static final int LOADED_MAX = 100;

  private final SessionRepository sessions;
  private final SessionServices services;
  private final SessionCache held;
  private final String keyPrefix;
  private final IntConsumer onCounted;
  private volatile int count;
  private volatile long countEndsAtNanos = System.nanoTime();

  /** In a parallel deployment, the application version that created each listed session, by id. */
  private volatile Map<String, String> makers = Collections.emptyMap();

  public ClusterSessions(SessionRepository sessions, String keyPrefix, IntConsumer onCounted) {
    this.sessions = sessions;
    this.keyPrefix = keyPrefix;
    this.onCounted = onCounted;
    services = sessions.services;
    held = sessions.held;
  }

  @Override
  public int size() {
    if (!sessions.isOpen()) return 0;
    Application app = services.application;
    if (!app.versions().last().equals(app.version)) return sizeOfOldVersion();
    return System.nanoTime() - countEndsAtNanos < 0 ? count : keySet().size();
  }

  /**
   * Counts the sessions of an old version in a parallel deployment. Tomcat may undeploy the version
   * when this is 0, so 0 requires a fresh listing from a ready sidecar. In doubt, the result is 1.
   */
  private int sizeOfOldVersion() {
    Set<String> ids = new LinkedHashSet<>(keySet());
    for (MeshSession each : held.all()) {
      boolean isOwn = each.usage.hasRequests() || services.application.serves(each.madeBy());
      if (isOwn) ids.add(each.getIdInternal());
    }
    if (!ids.isEmpty()) return ids.size();
    try {
      return services.sidecar.client.isReady() ? readIds(services.sidecar.client, true).size() : 1;
    } catch (MeshUnavailableException error) {
      return 1;
    }
  }

  @Override
  public Set<String> keySet() {
    Set<String> ids = new LinkedHashSet<>();
    try {
      if (sessions.isOpen()) ids.addAll(readIds(services.sidecar.client, false));
    } catch (MeshUnavailableException error) {
      services.outcomes.onOutage();
      for (MeshSession each : held.all()) ids.add(each.getIdInternal());
    }
    return ids;
  }

  @Override
  public Session get(Object id) {
    MeshSession session = sessions.isId((String) id) ? load((String) id) : null;
    return session != null && session.isValid() ? session : null;
  }

  /** Checks only this Tomcat's cache, because Tomcat 9 calls this for each id that it generates. */
  @Override
  public boolean containsKey(Object id) {
    return held.get((String) id) != null;
  }

  /**
   * Lists the sessions at most once per request, because the Manager application calls this again
   * for each session that it ends.
   */
  @Override
  public Set<Entry<String, Session>> entrySet() {
    Exchange exchange = Exchange.begin();
    Map<String, Session> all =
        exchange == null ? null : exchange.listed(services.application.context);
    if (all == null) all = list();
    if (exchange != null) exchange.rememberListed(services.application.context, all);
    all.values().removeIf(session -> !session.isValid());
    return all.entrySet();
  }

  /**
   * Uses a single listing. The inherited view would list once for its size and again for its
   * elements, and the two could differ.
   */
  @Override
  public Collection<Session> values() {
    Map<String, Session> all = new LinkedHashMap<>();
    for (Entry<String, Session> each : entrySet()) all.put(each.getKey(), each.getValue());
    return all.values();
  }

  /** Does nothing: {@code MeshManager.remove} has already removed the session from the cache. */
  @Override
  public Session remove(Object id) {
    return null;
  }

  /**
   * Returns the ids of the sessions that this version of the application serves.
   *
   * @param bypassCache whether to ask the sidecar even if a recent listing is cached
   */
  Set<String> readIds(MeshClient client, boolean isFresh) {
    String source = services.sidecar.client.address() + " " + keyPrefix;
    SoftReference<MeshClient.Listing> kept = LONG_LISTINGS.get(source);
    MeshClient.Listing listing = kept == null ? null : kept.get();
    long keptNanos = LISTING_KEPT_MS * 1_000_000L;
    if (isFresh || listing == null || System.nanoTime() - listing.endedAtNanos > keptNanos) {
      listing = client.under(keyPrefix + ":").list();
      if (listing.isLong) LONG_LISTINGS.put(source, new SoftReference<>(listing));
    }
    String prefix = services.sidecar.client.keyOf("");
    Set<String> ids = new LinkedHashSet<>();
    for (String key : listing.keys) {
      String id = key.startsWith(prefix) ? key.substring(prefix.length()) : null;
      if (sessions.isId(id)) ids.add(id);
    }
    keepServed(ids, client);
    count = ids.size();
    countEndsAtNanos = listing.endedAtNanos + (listing.isLong ? keptNanos : 0);
    onCounted.accept(count);
    return ids;
  }

  private void keepServed(Set<String> ids, MeshClient client) {
    SortedSet<String> versions = services.application.versions();
    Map<String, String> known = makers;
    Map<String, String> now = new HashMap<>();
    if (versions.size() > 1) {
      for (String id : ids) {
        String maker = known.get(id);
        if (maker == null)
          maker = Application.versionIn(client.field(id, UnsealedFields.APPLICATION_VERSION));
        now.put(id, maker);
      }
      ids.removeIf(id -> !services.application.serves(now.get(id), versions));
    }
    makers = now;
  }

  private Map<String, Session> list() {
    Map<String, Session> all = new LinkedHashMap<>();
    try {
      if (!sessions.isOpen()) return all;
      for (String id : readIds(services.sidecar.client, false))
        all.put(id, all.size() < LOADED_MAX ? load(id) : later(id));
    } catch (MeshUnavailableException error) {
      services.outcomes.onOutage();
      for (MeshSession each : held.all()) all.put(each.getIdInternal(), each);
    }
    return all;
  }

  /** Loads a session without renewing it. Returns an invalid session if it is not found. */
  private MeshSession load(String id) {
    MeshSession known = held.get(id);
    MeshSession session = known != null ? known : sessions.copyOf(id);
    if (session.refresh(null, services.sidecar.client) == Verdict.FOUND) return session;
    MeshSession ended = sessions.copyOf(id);
    ended.setValid(false);
    return ended;
  }

  private Session later(String id) {
    InvocationHandler handler =
        new InvocationHandler() {
          private Session loaded;

          @Override
          public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
            String name = method.getName();
            if (name.equals("getId") || name.equals("getIdInternal")) return id;
            if (loaded == null && name.equals("isValid")) return true;
            if (loaded == null) loaded = load(id);
            try {
              return method.invoke(loaded, arguments);
            } catch (InvocationTargetException error) {
              throw error.getCause();
            }
          }
        };
    Class<?>[] types = {Session.class};
    return (Session) Proxy.newProxyInstance(Session.class.getClassLoader(), types, handler);
  }
}
