package shop;

import java.util.List;
import org.springframework.context.annotation.Bean;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.ResponseBody;

/** The benchmark's Thymeleaf page and JSON endpoint. */
@Controller
class BasketPages {
  record Summary(int changes, List<Basket.Item> items) {}

  private final Basket basket;

  BasketPages(Basket basket) {
    this.basket = basket;
  }

  /** A password hash would hide what the session adds to a login. */
  @Bean
  static UserDetailsService everybody() {
    return name -> User.withUsername(name).password("{noop}demo").roles("USER").build();
  }

  @GetMapping("/basket")
  String page(Model model) {
    model.addAttribute("summary", read());
    return "basket";
  }

  @GetMapping("/api/basket")
  @ResponseBody
  Summary read() {
    return new Summary(basket.changes(), basket.items());
  }

  @PostMapping("/api/basket")
  @ResponseBody
  Summary write() {
    basket.change();
    return read();
  }
}
