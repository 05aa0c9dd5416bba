package site;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import java.io.IOException;
import java.io.Serializable;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

/** The benchmark's shop. A session has about 4 KB in six attributes, and a page gets three. */
public final class SitePages extends HttpServlet {
  private static final long serialVersionUID = 1L;
  private static final int CART_SIZE = 5;

  /** They take about 200 KB. */
  private static final int COMPONENTS = 1_500;

  static final class Authority implements Serializable {
    private static final long serialVersionUID = 1L;
    String role;
  }

  static final class Customer implements Serializable {
    private static final long serialVersionUID = 1L;
    String name = UUID.randomUUID().toString();
    String email = name + "@example.com";
    Set<Authority> authorities = new LinkedHashSet<>();
  }

  static final class SecurityContext implements Serializable {
    private static final long serialVersionUID = 1L;
    Customer principal = new Customer();
    List<Authority> authorities = new ArrayList<>();
    Map<String, String> details = texts("detail", 12);
  }

  static final class CsrfToken implements Serializable {
    private static final long serialVersionUID = 1L;
    String header = "X-CSRF-TOKEN";
    String token = UUID.randomUUID().toString();
  }

  static final class CartItem implements Serializable {
    private static final long serialVersionUID = 1L;
    int number;
    String title;
    BigDecimal price;
  }

  @Override
  @SuppressWarnings("unchecked")
  protected void doGet(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    if ("/login".equals(request.getPathInfo())) logIn(request.getSession());
    HttpSession session = request.getSession(false);
    SecurityContext context = (SecurityContext) session.getAttribute("security");
    CsrfToken csrf = (CsrfToken) session.getAttribute("csrf");
    List<CartItem> cart = (List<CartItem>) session.getAttribute("cart");
    boolean isView = "/view".equals(request.getPathInfo());
    if (isView) changeView(session);
    if (isView || "/write".equals(request.getPathInfo())) {
      cart.add(item(cart.remove(0).number + CART_SIZE));
      session.setAttribute("cart", cart);
    }
    if ("/write-in-place".equals(request.getPathInfo())) {
      cart.add(item(cart.remove(0).number + CART_SIZE));
    }
    String text = cart.get(0).number + " " + context.principal.name + " " + csrf.token;
    response.getWriter().print("<p>" + text + "</p>");
  }

  @SuppressWarnings("unchecked")
  private static void changeView(HttpSession session) {
    List<Map<String, String>> view = (List<Map<String, String>>) session.getAttribute("view");
    if (view == null) view = new ArrayList<>();
    else view.remove(0);
    while (view.size() < COMPONENTS) view.add(texts("componentState", 2));
    session.setAttribute("view", view);
  }

  private static void logIn(HttpSession session) {
    SecurityContext context = new SecurityContext();
    for (String role : List.of("ROLE_USER", "ROLE_CUSTOMER", "SCOPE_openid", "SCOPE_profile")) {
      Authority authority = new Authority();
      authority.role = role;
      context.authorities.add(authority);
      context.principal.authorities.add(authority);
    }
    List<CartItem> cart = new ArrayList<>();
    for (int number = 0; number < CART_SIZE; number++) cart.add(item(number));
    byte[] token = new byte[750];
    ThreadLocalRandom.current().nextBytes(token);
    session.setAttribute("security", context);
    session.setAttribute("csrf", new CsrfToken());
    session.setAttribute("cart", cart);
    session.setAttribute("locale", Locale.UK);
    session.setAttribute("preferences", texts("preference", 8));
    session.setAttribute("accessToken", Base64.getEncoder().encodeToString(token));
  }

  private static CartItem item(int number) {
    CartItem item = new CartItem();
    item.number = number;
    item.title = "Article " + number + " of the shop, in a colour and a size";
    item.price = BigDecimal.valueOf(1999L + number, 2);
    return item;
  }

  private static Map<String, String> texts(String name, int count) {
    Map<String, String> texts = new HashMap<>();
    for (int at = 0; at < count; at++) texts.put(name + at, UUID.randomUUID().toString());
    return texts;
  }
}
