package shop;

import jakarta.servlet.http.HttpSession;
import java.security.Principal;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseBody;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/** The pages of the shop, which all need a login. */
@Controller
class Pages {
  private final Cart cart;

  Pages(Cart cart) {
    this.cart = cart;
  }

  @GetMapping({"/", "/cart"})
  String show(Model model) {
    model.addAttribute("items", cart.items());
    return "cart";
  }

  @PostMapping("/cart")
  String add(@RequestParam String item, RedirectAttributes redirect) {
    cart.add(item);
    redirect.addFlashAttribute("added", item);
    return "redirect:/cart";
  }

  /** Only reads the session. */
  @GetMapping(path = "/account", produces = "text/plain")
  @ResponseBody
  String account(Principal user) {
    return user.getName();
  }

  /** Writes the session each time. */
  @GetMapping(path = "/visits", produces = "text/plain")
  @ResponseBody
  String visits(HttpSession session) {
    int count = session.getAttribute("visits") instanceof Integer before ? before + 1 : 1;
    session.setAttribute("visits", count);
    return String.valueOf(count);
  }
}
