package probe;

import jakarta.websocket.OnMessage;
import jakarta.websocket.Session;
import jakarta.websocket.server.ServerEndpoint;

/** A WebSocket for logged-in users. */
@ServerEndpoint("/secret/feed")
public final class Feed {
  @OnMessage
  public String onMessage(String message, Session session) {
    return "news for " + session.getUserPrincipal().getName();
  }
}
