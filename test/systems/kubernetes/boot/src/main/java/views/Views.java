package views;

import jakarta.servlet.http.HttpSession;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Counts each user's requests in the session. */
@SpringBootApplication
@RestController
public class Views {
  public static void main(String[] args) {
    SpringApplication.run(Views.class, args);
  }

  @GetMapping("/")
  String count(HttpSession session) {
    Integer before = (Integer) session.getAttribute("views");
    int views = before == null ? 1 : before + 1;
    session.setAttribute("views", views);
    return views + " views";
  }
}
