package sessionmesh.tomcat.internal.drain;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.apache.catalina.connector.Request;
import sessionmesh.tomcat.internal.release.AnswerCounter;

/**
 * Records whether this Tomcat has users, and which way they come. The commands conclude from that
 * whether the load balancer uses it, and whether a proxy on its machine hides its closed port.
 *
 * <p>A user is a request that brings a live session, which a monitor's does not. A request without
 * one shows the way too, if a proxy has forwarded it.
 *
 * <p>Its monitor guards all state but the cache of addresses.
 */
public final class UserTraffic {
  /** So many sessions within {@link #RECENT_MS} are many users. */
  private static final int MANY_USERS = 5;

  private static final long RECENT_MS = 300_000;

  /** One visit to Tomcat's own port must not hide the proxy for good. */
  private static final int REQUESTS_MAX = 1_000;

  private static final int ADDRESSES_MAX = 256;

  /** The time of the last request by the hash of the session's id, oldest first. */
  private final Map<Integer, Long> usedAtMs = new LinkedHashMap<>();

  private final Map<String, Boolean> isOwnByAddress = new ConcurrentHashMap<>();
  private final LongSupplier clock;
  private long lastUsedAtMs;
  private boolean hasRemote;

  /** How many requests in a row have come from this machine. */
  private long localCount;

  UserTraffic(LongSupplier clock) {
    this.clock = clock;
    lastUsedAtMs = clock.getAsLong();
  }

  /** Records a request that leaves the Engine. {@code sessionId} is null unless it was live. */
  public void onAnswer(Request request, String sessionId) {
    boolean isForwarded = DrainValve.isAjp(request) || request.getHeader("X-Forwarded-For") != null;
    if (sessionId == null && !isForwarded) return;
    if (AnswerCounter.isFromDeploy(request) || ReadinessValve.isFromRoll(request)) return;
    // Unlike the remote address, this is the connection's, whatever AJP or RemoteIpValve say.
    record(request.getPeerAddr(), sessionId);
  }

  void record(String peerAddress, String sessionId) {
    boolean isLocal = isOwn(peerAddress);
    synchronized (this) {
      hasRemote |= !isLocal;
      localCount = isLocal ? localCount + 1 : 0;
      if (sessionId == null) return;
      lastUsedAtMs = clock.getAsLong();
      usedAtMs.remove(sessionId.hashCode());
      usedAtMs.put(sessionId.hashCode(), lastUsedAtMs);
      if (usedAtMs.size() > MANY_USERS) usedAtMs.remove(usedAtMs.keySet().iterator().next());
    }
  }

  /** A Unix domain socket has no address. */
  private boolean isOwn(String address) {
    if (address == null || address.isEmpty()) return true;
    Boolean known = isOwnByAddress.get(address);
    if (known != null) return known;
    if (isOwnByAddress.size() >= ADDRESSES_MAX) isOwnByAddress.clear();
    return isOwnByAddress.computeIfAbsent(address, UserTraffic::hasInterface);
  }

  private static boolean hasInterface(String literal) {
    try {
      InetAddress address = InetAddress.getByName(literal);
      return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    } catch (UnknownHostException | SocketException unknown) {
      return false;
    }
  }

  /** Returns alternating names and values. Without a user, the idle time counts from the start. */
  synchronized List<Object> facts() {
    long nowMs = clock.getAsLong();
    List<Object> facts = new ArrayList<>();
    Collections.addAll(facts, "idleMs", nowMs - lastUsedAtMs);
    if (usedAtMs.size() == MANY_USERS && nowMs - usedAtMs.values().iterator().next() < RECENT_MS)
      Collections.addAll(facts, "users", "many");
    if (usedAtMs.isEmpty()) Collections.addAll(facts, "users", "none");
    boolean isLocal = hasRemote ? localCount >= REQUESTS_MAX : localCount > 0;
    if (isLocal || hasRemote) Collections.addAll(facts, "usersFrom", isLocal ? "local" : "remote");
    return facts;
  }
}
