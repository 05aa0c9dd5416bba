package shop;

import jakarta.annotation.PreDestroy;
import java.io.Serializable;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.stereotype.Component;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.annotation.SessionScope;

/** Session beans that use a service, directly and through a factory. */
@RestController
class Beans {
  @Autowired private Direct direct;
  @Autowired private Indirect indirect;

  @GetMapping("/beans")
  String count() {
    return direct.next() + " " + indirect.next();
  }

  @Component
  static class Steps {
    int size() {
      return 1;
    }
  }

  @Component
  @SessionScope
  static class Direct implements Serializable {
    @Autowired private Steps steps;
    private int count;

    public int next() {
      count += steps.size();
      return count;
    }
  }

  @Component
  @SessionScope
  static class Indirect implements Serializable {
    @Autowired private ObjectFactory<Steps> steps;
    private int count;

    public int next() {
      count += steps.getObject().size();
      return count;
    }

    @PreDestroy
    public void end() {
      System.out.println("destroyed at " + count);
    }
  }
}
