package sessionmesh.boot;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpSession;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Patience;
import sessionmesh.kit.Sidecar;

/** A Spring Boot application in this process, which finds the starter as users' do. */
record App(ConfigurableApplicationContext beans, int port) {
  private static final String SECURITY = "org.springframework.boot.autoconfigure.security.servlet.";

  /** Starts the instances of one application. The two shared sidecars take turns. */
  static final class Site {
    /** A test may change them before it starts an instance. */
    final Map<String, Object> properties = new HashMap<>();

    Class<?> mainClass = Pages.class;

    private int count;

    Site() {
      properties.put("spring.application.name", UUID.randomUUID().toString());
      properties.put("spring.main.banner-mode", "off");
      properties.put("spring.main.register-shutdown-hook", false);
      properties.put("server.address", InetAddress.getLoopbackAddress().getHostAddress());
      properties.put("server.port", 0);
      properties.put("session-mesh.connect-timeout-ms", Patience.MS);
      properties.put("session-mesh.timeout-ms", Patience.MS);
      properties.put("session-mesh.notice-ms", 0);
    }

    /** With a sidecar and a key, as after `session-mesh grant`. */
    App start(Class<?>... configuration) throws Exception {
      Path directory = Cleanup.directory();
      Path key = Files.writeString(directory.resolve("key"), "a key that only the apps know");
      String granted =
          "session-mesh.key-file=%s\nsession-mesh.port=%d"
              .formatted(key, Sidecar.shared(count++ % 2).port);
      Path file = Files.writeString(directory.resolve("session-mesh.properties"), granted);
      properties.put("session-mesh.defaults-file", file.toString());
      return startUngranted(configuration);
    }

    App startUngranted(Class<?>... configuration) throws Exception {
      Path base = Cleanup.directory();
      // Tomcat keeps the first one in a property, and would make that directory again and again.
      System.setProperty("catalina.home", base.toString());
      properties.put("server.tomcat.basedir", base.toString());
      List<Class<?>> sources = new ArrayList<>(List.of(configuration));
      sources.add(mainClass);
      ConfigurableApplicationContext beans =
          new SpringApplicationBuilder(sources.toArray(Class<?>[]::new))
              .properties(properties)
              .run();
      Cleanup.whenOver(beans);
      return new App(
          beans, beans.getEnvironment().getRequiredProperty("local.server.port", int.class));
    }
  }

  /** Spring Security is off, unless a test's configuration has {@code @EnableWebSecurity}. */
  @EnableAutoConfiguration(
      excludeName = {
        SECURITY + "SecurityAutoConfiguration",
        SECURITY + "UserDetailsServiceAutoConfiguration",
        "org.springframework.boot.actuate.autoconfigure.security.servlet"
            + ".ManagementWebSecurityAutoConfiguration"
      })
  @RestController
  static class Pages {
    @GetMapping("/set")
    String set(HttpServletRequest request) {
      request
          .getSession()
          .setAttribute(request.getParameter("name"), request.getParameter("value"));
      return "ok";
    }

    @GetMapping("/get")
    String get(HttpServletRequest request) {
      HttpSession session = request.getSession(false);
      if (session == null) return "no session";
      return String.valueOf(session.getAttribute(request.getParameter("name")));
    }

    @GetMapping("/me")
    String me(HttpServletRequest request) {
      return request.getRemoteUser() == null ? "nobody" : request.getRemoteUser();
    }
  }

  String url(String path) {
    return "http://127.0.0.1:" + port + path;
  }

  /** The text of a page, after its status unless that is 200. */
  String get(Browser user, String path) throws Exception {
    return user.get(url(path)).toString();
  }

  <T> T bean(Class<T> type) {
    return beans.getBean(type);
  }
}
