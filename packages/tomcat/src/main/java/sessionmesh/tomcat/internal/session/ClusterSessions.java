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
import sessionmesh.tomcat.internal.session.SessionLoader.LoadOutcome;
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
  private static final Map<String, SoftReference<MeshClient.Listing>> LISTING_CACHE =
      new ConcurrentHashMap<>();

  private static final long LISTING_TTL_MS = 10_000;

  /**
   * How many sessions a listing loads at once. The others are loaded on first use, because Tomcat
   * often lists sessions only to count them.
   */
  private static final int EAGER_LOADS_MAX = 100;

  private final SessionRepository repository;
  private final SessionServices services;
  private final SessionCache cache;
  private final String keyPrefix;
  private final IntConsumer onCounted;
  private volatile int cachedCount;
  private volatile long countExpiresAtNanos = System.nanoTime();

  /** In a parallel deployment, the application version that created each listed session, by id. */
  private volatile Map<String, String> creatorVersions = Collections.emptyMap();

  public ClusterSessions(SessionRepository repository, String keyPrefix, IntConsumer onCounted) {
    this.repository = repository;
    this.keyPrefix = keyPrefix;
    this.onCounted = onCounted;
    services = repository.services;
    cache = repository.cache;
  }

  @Override
  public int size() {
    if (!repository.isAvailable()) return 0;
    Application app = services.application;
    if (!app.runningVersions().last().equals(app.version)) return sizeOfOldVersion();
    return System.nanoTime() - countExpiresAtNanos < 0 ? cachedCount : keySet().size();
  }

  /**
   * Counts the sessions of an old version in a parallel deployment. Tomcat may undeploy the version
   * when this is 0, so 0 requires a fresh listing from a ready sidecar. In doubt, the result is 1.
   */
  private int sizeOfOldVersion() {
    Set<String> ids = new LinkedHashSet<>(keySet());
    for (MeshSession each : cache.liveSessions()) {
      boolean belongsToThisVersion =
          each.hasRequests() || services.application.serves(each.creatorVersion());
      if (belongsToThisVersion) ids.add(each.getIdInternal());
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
      if (repository.isAvailable()) ids.addAll(readIds(services.sidecar.client, false));
    } catch (MeshUnavailableException error) {
      services.outcomes.onOutage();
      for (MeshSession each : cache.liveSessions()) ids.add(each.getIdInternal());
    }
    return ids;
  }

  @Override
  public Session get(Object id) {
    MeshSession session = repository.isValidId((String) id) ? load((String) id) : null;
    return session != null && session.isValid() ? session : null;
  }

  /** Checks only this Tomcat's cache, because Tomcat 9 calls this for each id that it generates. */
  @Override
  public boolean containsKey(Object id) {
    return cache.get((String) id) != null;
  }

  /**
   * Lists the sessions at most once per request, because the Manager application calls this again
   * for each session that it ends.
   */
  @Override
  public Set<Entry<String, Session>> entrySet() {
    return listOncePerRequest(false).entrySet();
  }

  /** Returns the ids of {@link #entrySet}, but takes no listing from before the request. */
  public Set<String> currentIds() {
    return new LinkedHashSet<>(listOncePerRequest(true).keySet());
  }

  private Map<String, Session> listOncePerRequest(boolean bypassCache) {
    Exchange exchange = Exchange.currentOrCreate();
    Map<String, Session> all =
        exchange == null ? null : exchange.listedSessions(services.application.context);
    if (all == null) all = list(bypassCache);
    if (exchange != null) exchange.rememberListedSessions(services.application.context, all);
    all.values().removeIf(session -> !session.isValid());
    return all;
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
  Set<String> readIds(MeshClient client, boolean bypassCache) {
    String cacheKey = services.sidecar.client.address() + " " + keyPrefix;
    SoftReference<MeshClient.Listing> cachedListing = LISTING_CACHE.get(cacheKey);
    MeshClient.Listing listing = cachedListing == null ? null : cachedListing.get();
    long ttlNanos = LISTING_TTL_MS * 1_000_000L;
    if (bypassCache || listing == null || System.nanoTime() - listing.endedAtNanos > ttlNanos) {
      listing = client.withPrefix(keyPrefix + ":").list();
      if (listing.tookSeveralScans) LISTING_CACHE.put(cacheKey, new SoftReference<>(listing));
    }
    String prefix = services.sidecar.client.keyOf("");
    Set<String> ids = new LinkedHashSet<>();
    for (String key : listing.keys) {
      String id = key.startsWith(prefix) ? key.substring(prefix.length()) : null;
      if (repository.isValidId(id)) ids.add(id);
    }
    retainServedIds(ids, client);
    cachedCount = ids.size();
    countExpiresAtNanos = listing.endedAtNanos + (listing.tookSeveralScans ? ttlNanos : 0);
    onCounted.accept(cachedCount);
    return ids;
  }

  private void retainServedIds(Set<String> ids, MeshClient client) {
    SortedSet<String> versions = services.application.runningVersions();
    Map<String, String> cached = creatorVersions;
    Map<String, String> updated = new HashMap<>();
    if (versions.size() > 1) {
      for (String id : ids) {
        String creatorVersion = cached.get(id);
        if (creatorVersion == null)
          creatorVersion =
              Application.parseVersion(client.readField(id, UnsealedFields.APPLICATION_VERSION));
        updated.put(id, creatorVersion);
      }
      ids.removeIf(id -> !services.application.serves(updated.get(id), versions));
    }
    creatorVersions = updated;
  }

  private Map<String, Session> list(boolean bypassCache) {
    Map<String, Session> all = new LinkedHashMap<>();
    try {
      if (!repository.isAvailable()) return all;
      for (String id : readIds(services.sidecar.client, bypassCache))
        all.put(id, all.size() < EAGER_LOADS_MAX ? load(id) : lazyProxy(id));
    } catch (MeshUnavailableException error) {
      services.outcomes.onOutage();
      for (MeshSession each : cache.liveSessions()) all.put(each.getIdInternal(), each);
    }
    return all;
  }

  /** Loads a session without renewing it. Returns an invalid session if it is not found. */
  private MeshSession load(String id) {
    MeshSession cached = cache.get(id);
    MeshSession session = cached != null ? cached : repository.newUnloadedCopy(id);
    if (session.refresh(null, services.sidecar.client) == LoadOutcome.FOUND) return session;
    MeshSession ended = repository.newUnloadedCopy(id);
    ended.setValid(false);
    return ended;
  }

  private Session lazyProxy(String id) {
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
