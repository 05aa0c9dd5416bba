package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import org.apache.catalina.connector.Connector;
import org.apache.coyote.http2.Http2Protocol;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Patience;

/** How a browser or a proxy reaches Tomcat. */
enum Protocol {
  HTTP_1_1(HttpClient.Version.HTTP_1_1),
  HTTP_2(HttpClient.Version.HTTP_2),
  AJP(null);

  /** Reads up to the last byte of a body, and returns its length. */
  interface Body {
    int read() throws IOException;
  }

  /** A response whose headers have arrived. `bytes` is their size over HTTP/1.1 or AJP. */
  record Head(int status, List<String> cookies, int bytes, Body body) {}

  private final HttpClient client;

  Protocol(HttpClient.Version version) {
    client = version == null ? null : HttpClient.newBuilder().version(version).build();
  }

  /** Call it before the start. */
  Connector addTo(Server server) {
    if (this == AJP) return server.addAjp();
    Connector connector = server.tomcat.getConnector();
    if (this == HTTP_2) connector.addUpgradeProtocol(new Http2Protocol());
    return connector;
  }

  /** Returns with the headers. The user takes their cookies. */
  Head ask(Connector connector, Browser user, String query) throws Exception {
    int port = connector.getLocalPort();
    Head head =
        this == AJP
            ? new Wire(port).askByAjp(query, user.cookieHeader())
            : askByHttp(URI.create("http://127.0.0.1:" + port + "/" + query), user);
    head.cookies.forEach(user::takeCookie);
    return head;
  }

  private Head askByHttp(URI url, Browser user) throws Exception {
    // The first request changes the protocol of the connection.
    if (this == HTTP_2) {
      client.send(
          HttpRequest.newBuilder(url.resolve("/")).build(), HttpResponse.BodyHandlers.discarding());
    }
    // The client would send a GET again if its connection ends.
    HttpRequest.Builder request =
        HttpRequest.newBuilder(url)
            .POST(HttpRequest.BodyPublishers.noBody())
            .timeout(Duration.ofMillis(Patience.MS));
    if (!user.cookies.isEmpty()) request.header("Cookie", user.cookieHeader());
    var response = client.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
    assertEquals(client.version(), response.version());
    StringBuilder lines = new StringBuilder("HTTP/1.1 200 \r\n\r\n");
    for (var header : response.headers().map().entrySet()) {
      for (String value : header.getValue()) lines.append(header.getKey() + ": " + value + "\r\n");
    }
    return new Head(
        response.statusCode(),
        response.headers().allValues("Set-Cookie"),
        lines.length(),
        () -> response.body().readAllBytes().length);
  }
}
