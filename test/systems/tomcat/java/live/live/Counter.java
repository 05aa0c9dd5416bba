package live;

import jakarta.servlet.http.HttpSession;
import jakarta.websocket.Endpoint;
import jakarta.websocket.EndpointConfig;
import jakarta.websocket.HandshakeResponse;
import jakarta.websocket.Session;
import jakarta.websocket.server.HandshakeRequest;
import jakarta.websocket.server.ServerEndpointConfig;

/** A WebSocket that counts its messages in the HTTP session that it has kept. */
public class Counter extends Endpoint {
  public static class Handshake extends ServerEndpointConfig.Configurator {
    @Override
    public void modifyHandshake(
        ServerEndpointConfig config, HandshakeRequest request, HandshakeResponse response) {
      config.getUserProperties().put("session", request.getHttpSession());
    }
  }

  @Override
  public void onOpen(Session socket, EndpointConfig config) {
    HttpSession session = (HttpSession) config.getUserProperties().get("session");
    socket.addMessageHandler(
        String.class,
        message -> {
          int count = (Integer) session.getAttribute("messages") + 1;
          session.setAttribute("messages", count);
          socket.getAsyncRemote().sendText(Integer.toString(count));
        });
  }
}
