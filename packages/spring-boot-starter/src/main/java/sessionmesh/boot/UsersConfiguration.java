package sessionmesh.boot;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Fallback;
import org.springframework.core.env.Environment;
import sessionmesh.tomcat.MeshUsers;

@Configuration(proxyBeanMethods = false)
class UsersConfiguration {
  @Bean
  @Fallback
  MeshUsers sessionMeshUsers(EmbeddedTomcat tomcat, Environment environment) {
    return new UsersBean(tomcat, environment.getProperty("session-mesh.user-attribute", ""));
  }
}
