package sessionmesh.tomcat.internal.live;

import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.catalina.Context;
import org.apache.catalina.Manager;
import org.apache.catalina.SessionIdGenerator;
import org.apache.catalina.session.StandardManager;
import org.apache.catalina.util.StandardSessionIdGenerator;
import org.apache.tomcat.util.digester.Digester;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;

/**
 * The text of the global {@code context.xml}. A running application gets its Manager from that
 * text, through Tomcat's own parser, so that the next start cannot differ.
 */
public final class ContextXml {
  private static final String MANAGER = "Context/Manager";
  private static final String GENERATOR = MANAGER + "/SessionIdGenerator";

  private final byte[] text;

  public ContextXml(byte[] text) {
    this.text = text.clone();
  }

  /** Returns a new Manager, which has no context yet. */
  public Manager newManager(Context context) throws IOException {
    Digester digester = new Digester();
    digester.setClassLoader(ContextXml.class.getClassLoader());
    digester.addObjectCreate(MANAGER, StandardManager.class.getName(), "className");
    digester.addSetProperties(MANAGER);
    digester.addSetNext(MANAGER, "add", Object.class.getName());
    digester.addObjectCreate(GENERATOR, StandardSessionIdGenerator.class.getName(), "className");
    digester.addSetProperties(GENERATOR);
    digester.addSetNext(GENERATOR, "setSessionIdGenerator", SessionIdGenerator.class.getName());
    List<Manager> managers = new ArrayList<>();
    digester.push(managers);
    InputSource source = new InputSource(new ByteArrayInputStream(text));
    source.setSystemId(fileIn(context.getCatalinaBase()).toURI().toString());
    try {
      digester.parse(source);
    } catch (SAXException error) {
      throw new IOException("Tomcat cannot read context.xml: " + error.getMessage(), error);
    }
    return managers.isEmpty() ? new StandardManager() : managers.get(managers.size() - 1);
  }

  /** Whether Tomcat finds this text in the file. */
  boolean isWrittenIn(File base) throws IOException {
    File file = fileIn(base);
    return file.exists() && Arrays.equals(text, Files.readAllBytes(file.toPath()));
  }

  private static File fileIn(File base) {
    return new File(base, "conf/context.xml");
  }
}
