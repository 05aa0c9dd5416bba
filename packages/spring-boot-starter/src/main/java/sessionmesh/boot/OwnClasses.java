package sessionmesh.boot;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.commons.logging.LogFactory;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.context.ApplicationContext;
import org.springframework.core.io.Resource;

/** Lists the classes in and below the package of the {@code @SpringBootApplication}. */
final class OwnClasses {
  private OwnClasses() {}

  /** Returns their file names, or none if they cannot all be listed. */
  static List<String> of(ApplicationContext application) {
    var beans = application.getAutowireCapableBeanFactory();
    if (!AutoConfigurationPackages.has(beans)) return List.of();
    List<String> files = new ArrayList<>();
    try {
      for (String name : AutoConfigurationPackages.get(beans)) {
        String pattern = "classpath*:" + name.replace('.', '/') + "/**/*.class";
        for (Resource each : application.getResources(pattern)) files.add(each.getFilename());
      }
      return files;
    } catch (IOException error) {
      LogFactory.getLog(OwnClasses.class)
          .debug("[session-mesh] only its display name tells the application from others", error);
      return List.of();
    }
  }
}
