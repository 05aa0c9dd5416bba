package shop;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.core.annotation.Order;
import org.springframework.stereotype.Component;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Holds a request with the header "Gate: POINT-NUMBER" at that point, until the test opens the
 * gate. It comes before Spring Security, whose saved requests would repeat the header.
 */
@Component
@Order(-200)
class Gates extends OncePerRequestFilter {
  private record Gate(String name, CompletableFuture<Boolean> isHeld, CompletableFuture<?> open) {}

  private static final ThreadLocal<Gate> OWN = new ThreadLocal<>();
  private final Map<String, Gate> gates = new ConcurrentHashMap<>();

  static void pass(String point) {
    Gate gate = OWN.get();
    if (gate == null || !gate.name.startsWith(point + "-")) return;
    gate.isHeld.complete(true);
    gate.open.join();
  }

  @Override
  protected void doFilterInternal(
      HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    switch (request.getRequestURI()) {
      case "/held" -> response.getWriter().print(gate(request.getQueryString()).isHeld.join());
      case "/open" -> gates.remove(request.getQueryString()).open.complete(null);
      default -> {
        String name = request.getHeader("Gate");
        if (name != null) OWN.set(gate(name));
        try {
          pass("early");
          chain.doFilter(request, response);
        } finally {
          if (name != null) OWN.get().isHeld.complete(false);
          OWN.remove();
        }
      }
    }
  }

  private Gate gate(String name) {
    return gates.computeIfAbsent(
        name, key -> new Gate(key, new CompletableFuture<>(), new CompletableFuture<>()));
  }
}
