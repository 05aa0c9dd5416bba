package sessionmesh.tomcat.internal.request;

import java.util.Map;
import java.util.Optional;
import org.apache.catalina.Context;
import sessionmesh.tomcat.internal.attribute.SaveTrigger;
import sessionmesh.tomcat.internal.attribute.SessionAccess;

/** Says whose changes a save writes, how far its request has got, and where its cookies go. */
public final class SaveRequest {
  public final SessionAccess access;
  public final SaveTrigger trigger;

  /** The exchange whose response can still take cookies. */
  private final Optional<Exchange> exchange;

  private SaveRequest(SessionAccess access, SaveTrigger trigger, Optional<Exchange> exchange) {
    this.access = access;
    this.trigger = trigger;
    this.exchange = exchange;
  }

  /** A request's save whose response has not sent its headers, and gets the version cookies. */
  static SaveRequest beforeHeaders(SessionAccess access, Exchange exchange, SaveTrigger trigger) {
    return new SaveRequest(access, trigger, Optional.of(exchange));
  }

  /** A request's save that is too late for any cookie. */
  public static SaveRequest afterHeaders(SessionAccess access, SaveTrigger trigger) {
    return new SaveRequest(access, trigger, Optional.empty());
  }

  /** A save of what was set without a request, as by a WebSocket. */
  public static SaveRequest outsideRequest(SaveTrigger trigger) {
    return new SaveRequest(SessionAccess.outsideRequest(), trigger, Optional.empty());
  }

  /** A save of the attributes that earlier saves had to skip. */
  public static SaveRequest retry() {
    return outsideRequest(SaveTrigger.RETRY);
  }

  public boolean canSetCookies() {
    return exchange.isPresent();
  }

  /** Returns the request's version cookies. Call it only if {@link #canSetCookies}. */
  public Map<String, String> versionCookies() {
    return exchange.get().versionCookies();
  }

  /** Does nothing unless {@link #canSetCookies}. */
  public void setVersionCookies(Context context, Map<String, String> values) {
    exchange.ifPresent(it -> it.cookies.setVersionCookies(context, values));
  }

  /** Does nothing unless {@link #canSetCookies}. */
  public void setSessionCookie(String id) {
    exchange.ifPresent(it -> it.cookies.setSessionCookie(id));
  }
}
