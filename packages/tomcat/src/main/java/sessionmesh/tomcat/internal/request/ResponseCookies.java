package sessionmesh.tomcat.internal.request;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.catalina.Context;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.util.SessionConfig;
import org.apache.tomcat.util.http.MimeHeaders;
import sessionmesh.tomcat.internal.attribute.SessionAccess;

/**
 * The session cookie and the version cookies of one response. They can change until {@link
 * ResponseGate} lets the headers go. Like the response itself, this class has no lock.
 */
public final class ResponseCookies {
  private static final int COOKIE_AGE_SECONDS = 60;
  private static final String REMOVED_VALUE = "0";

  private final Request request;
  private final Response response;

  /** Returns the request's access to a session, or null if it has not used the session. */
  private final Function<StoredSession, SessionAccess> accessLookup;

  private final Map<String, String> pendingCookies = new LinkedHashMap<>();
  private final Map<String, String> pendingRemovals = new LinkedHashMap<>();
  private Runnable offeredCookieCheck;
  private OwnCookie ownCookie;

  ResponseCookies(
      Request request, Response response, Function<StoredSession, SessionAccess> accessLookup) {
    this.request = request;
    this.response = response;
    this.accessLookup = accessLookup;
  }

  /** Adds a session cookie with this id to the response, using the context's cookie settings. */
  public void setSessionCookie(String id) {
    // Tomcat sets the cookie in this method, which does not change the session itself.
    request.changeSessionId(id);
  }

  /**
   * Adds a cookie for an existing session to the response. The cookie is removed again before the
   * headers are sent if {@code isStillValid} returns false, or if a shared cache may store the
   * response.
   */
  public void offerCookie(StoredSession session, String value, BooleanSupplier isStillValid) {
    setSessionCookie(value);
    offeredCookieCheck =
        () -> {
          SessionAccess access = accessLookup.apply(session);
          boolean isSafe =
              SharedCaches.isPersonal(request, access != null && access.hasUsedAttributes())
                  && isStillValid.getAsBoolean()
                  && SharedCaches.markPrivate(request);
          if (isSafe) keepRoute(session.getIdInternal(), value);
          else removeCookie(session, value);
        };
  }

  /** If the application sends the session cookie with this id, the cookie gets this value. */
  public void keepRoute(String id, String value) {
    ownCookie = new OwnCookie(SessionConfig.getSessionCookieName(request.getContext()), id, value);
  }

  /** Sets or removes version cookies. If a request saves twice, the later save decides. */
  public void setVersionCookies(Context context, Map<String, String> values) {
    if (values.isEmpty()) return;
    String scope = CookieAttributes.of(context, request, response) + "; HttpOnly";
    values.forEach(
        (name, value) -> {
          boolean isRemoved = value.equals(REMOVED_VALUE);
          String header = name + "=" + value + "; Max-Age=" + (isRemoved ? 0 : COOKIE_AGE_SECONDS);
          (isRemoved ? pendingCookies : pendingRemovals).remove(name);
          (isRemoved ? pendingRemovals : pendingCookies).put(name, header + scope);
        });
  }

  /**
   * Takes the session cookie off the response while the action runs, and then adds it again.
   *
   * @param requestSession null if the request has no session
   */
  void runWithoutSessionCookie(StoredSession requestSession, Runnable action) {
    List<String> sessionCookies =
        requestSession == null ? Collections.emptyList() : removeCookie(requestSession, "");
    action.run();
    for (String each : sessionCookies) response.getCoyoteResponse().addHeader("Set-Cookie", each);
  }

  /**
   * Removes session cookies that must not reach the browser. For example, the id of a session that
   * is not in the mesh would overwrite a cookie that is still valid on other servers.
   *
   * @param requestSession null if the request has no session
   */
  void removeUnsafe(StoredSession requestSession) {
    if (requestSession != null && !requestSession.isShared()) removeCookie(requestSession, "");
    if (offeredCookieCheck != null) offeredCookieCheck.run();
    offeredCookieCheck = null;
  }

  void removeWithheld(Collection<StoredSession> sessions) {
    for (StoredSession each : sessions) {
      if (each.withholdsCookie()) removeCookie(each, each.getIdInternal());
    }
  }

  /** Applies {@link #keepRoute} to the cookies that the application has added. */
  void restoreRoute() {
    if (ownCookie != null) ownCookie.rewriteIn(response.getCoyoteResponse().getMimeHeaders());
  }

  /** Adds the new version cookies that fit into the headers, and returns whether all did. */
  boolean addVersionCookies() {
    boolean hasAllCookies = true;
    for (String each : pendingCookies.values())
      hasAllCookies &= AjpHeaderLimit.addIfItFits(request, "Set-Cookie", each);
    return hasAllCookies;
  }

  /** Adds the headers that remove old version cookies, as far as they fit. */
  void addRemovals() {
    for (String each : pendingRemovals.values()) {
      if (AjpHeaderLimit.fits(request, "Set-Cookie", each))
        response.getCoyoteResponse().addHeader("Set-Cookie", each);
    }
  }

  void clearPending() {
    pendingCookies.clear();
    pendingRemovals.clear();
  }

  /** Removes the session's Set-Cookie headers whose value has this prefix, and returns them. */
  private List<String> removeCookie(StoredSession session, String valuePrefix) {
    List<String> removed = new ArrayList<>();
    String name = SessionConfig.getSessionCookieName(session.getManager().getContext());
    String cookie = name + "=" + valuePrefix;
    MimeHeaders headers = response.getCoyoteResponse().getMimeHeaders();
    for (int at = headers.size() - 1; at >= 0; at--) {
      boolean isCookie = headers.getName(at).equalsIgnoreCase("Set-Cookie");
      if (!isCookie || !headers.getValue(at).toString().startsWith(cookie)) continue;
      removed.add(headers.getValue(at).toString());
      headers.removeHeader(at);
    }
    return removed;
  }
}
