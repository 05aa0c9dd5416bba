package org.springframework.boot.web.embedded.tomcat;

import java.net.InetAddress;
import java.util.function.Consumer;
import org.apache.catalina.Context;
import org.apache.catalina.Manager;
import org.apache.catalina.connector.Connector;
import org.apache.catalina.core.StandardContext;
import org.apache.catalina.loader.WebappLoader;
import org.apache.catalina.startup.Tomcat;
import org.apache.catalina.util.StandardSessionIdGenerator;
import sessionmesh.tomcat.MeshManager;

/**
 * Embeds Tomcat in the steps that Spring Boot takes, for which Debian has no package: no
 * context.xml, the application on the class path, and a context that gives every manager an id
 * generator.
 *
 * <p>java …Embedded BASE_DIRECTORY SIDECAR_PORT KEY_FILE PASSWORD_FILE
 */
public final class Embedded {
  public static void main(String[] arguments) throws Exception {
    int port = Integer.parseInt(arguments[1]);
    String keyFile = arguments[2];
    Consumer<Context> customizer =
        context -> {
          MeshManager manager = new MeshManager();
          manager.setPort(port);
          manager.setAllow("*");
          manager.setKeyFile(keyFile);
          manager.setPasswordFile(arguments[3]);
          context.setManager(manager);
        };

    Tomcat tomcat = new Tomcat();
    tomcat.setBaseDir(arguments[0]);
    Connector connector = new Connector();
    connector.setPort(0);
    connector.setProperty("address", InetAddress.getLoopbackAddress().getHostAddress());
    tomcat.setConnector(connector);
    StandardContext context =
        new StandardContext() {
          @Override
          public void setManager(Manager manager) {
            manager.setSessionIdGenerator(new LazySessionIdGenerator());
            super.setManager(manager);
          }
        };
    context.setName("");
    context.setPath("");
    context.addLifecycleListener(new Tomcat.FixContextListener());
    context.setParentClassLoader(Embedded.class.getClassLoader());
    context.setLoader(new WebappLoader());
    tomcat.getHost().addChild(context);
    customizer.accept(context);
    Tomcat.addServlet(context, "probe", "probe.Probe").addMapping("/*");
    tomcat.start();
    System.out.println("port " + connector.getLocalPort());
    System.in.read();
    System.exit(0);
  }
}

final class LazySessionIdGenerator extends StandardSessionIdGenerator {}
