package shop;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.web.embedded.tomcat.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import sessionmesh.tomcat.MeshManager;

/** The bean that applications needed before there was a starter. */
@Configuration
@Profile("bean")
class OwnManager {
  @Bean
  WebServerFactoryCustomizer<TomcatServletWebServerFactory> sessionMesh(
      @Value("${session-mesh.port:6379}") int port,
      @Value("${session-mesh.key-file}") String keyFile,
      @Value("${session-mesh.password-file}") String passwordFile) {
    return factory ->
        factory.addContextCustomizers(
            context -> {
              MeshManager manager = new MeshManager();
              manager.setPort(port);
              manager.setAllow("*");
              manager.setKeyFile(keyFile);
              manager.setPasswordFile(passwordFile);
              context.setManager(manager);
            });
  }
}
