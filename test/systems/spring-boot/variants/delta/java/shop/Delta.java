package shop;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.apache.catalina.Host;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.web.embedded.tomcat.TomcatContextCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;

/** The control: Tomcat's own replication. The build adds the class Replication. */
@Configuration
@Profile("delta")
class Delta {
  @Bean
  TomcatContextCustomizer replication(@Value("${delta.ports}") int[] ports) {
    return context -> {
      context.setDistributable(true);
      try {
        Replication.of((Host) context.getParent(), ports);
      } catch (IOException error) {
        throw new UncheckedIOException(error);
      }
    };
  }
}
