package orders;

import jakarta.websocket.OnMessage;
import jakarta.websocket.server.ServerEndpoint;

/** A WebSocket that stays open. */
@ServerEndpoint("/echo")
public class Echo {
  @OnMessage
  public String onMessage(String message) {
    return message;
  }
}
