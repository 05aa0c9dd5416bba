package shop;

import java.util.concurrent.Callable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** A slow page, which needs Spring's executor. */
@RestController
class Probe {
  @GetMapping("/slow")
  Callable<String> slow(@RequestParam long ms) {
    return () -> {
      System.out.println("working for " + ms);
      Thread.sleep(ms);
      return "done";
    };
  }
}
