package shop;

import jakarta.servlet.http.HttpServletRequest;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.springframework.security.web.csrf.CsrfToken;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseBody;

/** The pages of the histories. Each shows, as JSON, what a user would see. */
@Controller
@RequestMapping("/{setup}")
class Views {
  private final Cart cart;

  Views(Cart cart) {
    this.cart = cart;
  }

  @GetMapping({"/home", "/own/page"})
  @ResponseBody
  Map<String, String> page(HttpServletRequest request) {
    return show(request, view -> view.putAll(Map.of("cart", items(), "token", token(request))));
  }

  @GetMapping("/login")
  @ResponseBody
  Map<String, String> form(HttpServletRequest request) {
    return show(request, view -> view.put("token", token(request)));
  }

  /** A poll that creates a session if it finds none. */
  @GetMapping("/badge")
  @ResponseBody
  Map<String, String> badge(HttpServletRequest request) {
    return show(request, view -> view.put("cart", items()));
  }

  /** Polls that create none themselves. */
  @GetMapping({"/ping", "/own/ping"})
  @ResponseBody
  Map<String, String> ping(HttpServletRequest request) {
    return show(request, view -> {});
  }

  @PostMapping("/add")
  String add(@RequestParam String item) {
    Gates.pass("before");
    cart.add(item);
    Gates.pass("after");
    return "redirect:/{setup}/home";
  }

  private static Map<String, String> show(
      HttpServletRequest request, Consumer<Map<String, String>> content) {
    Gates.pass("before");
    Map<String, String> view = new TreeMap<>();
    view.put("user", String.valueOf(request.getRemoteUser()));
    content.accept(view);
    Gates.pass("after");
    return view;
  }

  private String items() {
    return String.join(",", cart.items());
  }

  private static String token(HttpServletRequest request) {
    return ((CsrfToken) request.getAttribute("_csrf")).getToken();
  }
}
