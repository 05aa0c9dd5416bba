package sessionmesh.tomcat.internal.drain;

import java.lang.reflect.Field;
import java.util.Map;
import org.apache.catalina.Context;

/** Java cannot change its own environment, so this gives one Tomcat that of Kubernetes. */
public final class Pod {
  private Pod() {}

  public static void enclose(Context context) throws ReflectiveOperationException {
    Field checks = ServerReadiness.class.getDeclaredField("checks");
    checks.setAccessible(true);
    checks.set(
        ServerReadiness.of(context),
        new HealthChecks(Map.of("KUBERNETES_SERVICE_HOST", "localhost")));
  }
}
