package sessionmesh.kit;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;

/** A user with cookies, which go to every server. It follows no redirect. */
public final class Browser {
  /** A response. A server's error fails the test, unless the test looks at the status. */
  public record Page(int status, String text, HttpHeaders headers) {
    @Override
    public int status() {
      UNREAD_ERRORS.remove(this);
      return status;
    }

    public String header(String name) {
      return headers.firstValue(name).orElse(null);
    }

    /** The text, after the status unless that is 200. */
    @Override
    public String toString() {
      return (status() == 200 ? text : status + " " + text).trim();
    }
  }

  static final Queue<Page> UNREAD_ERRORS = new ConcurrentLinkedQueue<>();

  private static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  public final Map<String, String> cookies = new ConcurrentHashMap<>();

  /** `headers` are names and values in turn. */
  public Page get(String url, String... headers) throws IOException, InterruptedException {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url));
    return send(headers.length == 0 ? request : request.headers(headers));
  }

  public Page post(String url, String form) throws IOException, InterruptedException {
    return send(
        HttpRequest.newBuilder(URI.create(url))
            .header("Content-Type", "application/x-www-form-urlencoded")
            .POST(HttpRequest.BodyPublishers.ofString(form)));
  }

  /** The same user in another tab, which hears of no later cookie. */
  public Browser copy() {
    Browser copy = new Browser();
    copy.cookies.putAll(cookies);
    return copy;
  }

  public String id() {
    return cookies.get("JSESSIONID");
  }

  public String cookieHeader() {
    return cookies.entrySet().stream().map(Object::toString).collect(Collectors.joining("; "));
  }

  public void takeCookie(String header) {
    String[] pair = header.split(";")[0].split("=", 2);
    if (header.contains("Max-Age=0") || header.contains(" 1970 ")) cookies.remove(pair[0]);
    else cookies.put(pair[0], pair[1]);
  }

  private Page send(HttpRequest.Builder request) throws IOException, InterruptedException {
    if (!cookies.isEmpty()) request.header("Cookie", cookieHeader());
    request.timeout(Duration.ofMillis(Patience.MS));
    HttpResponse<String> response =
        CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofString());
    response.headers().allValues("Set-Cookie").forEach(this::takeCookie);
    Page page = new Page(response.statusCode(), response.body(), response.headers());
    if (response.statusCode() >= 500) UNREAD_ERRORS.add(page);
    return page;
  }
}
