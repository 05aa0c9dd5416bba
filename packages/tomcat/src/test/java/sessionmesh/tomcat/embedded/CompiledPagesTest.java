package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.List;
import org.apache.catalina.Context;
import org.apache.catalina.Wrapper;
import org.apache.catalina.startup.Tomcat;
import org.apache.catalina.util.ServerInfo;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sessionmesh.kit.Cleanup;

/** A deploy empties the folders that Tomcat reports for its compiled JSPs and tag files. */
@ExtendWith(Cleanup.class)
class CompiledPagesTest {
  private static final String PROPERTY = "org.apache.jasper.Constants.JSP_PACKAGE_NAME";

  @ParameterizedTest
  @CsvSource({", org/apache/jsp", "com.example.pages, com/example/pages", "'',", "../up,"})
  void reportedJspDirectoryFollowsJaspersConfiguredPackage(String name, String folder)
      throws Exception {
    Context context = new Site().start().context("");
    Path work = Cleanup.directory();
    Wrapper jasper = Tomcat.addServlet(context, "jsp", "org.apache.jasper.servlet.JspServlet");
    jasper.addInitParameter("scratchdir", work.toString());
    // Tomcat 9 reads a property, and later ones a parameter.
    boolean isNine = ServerInfo.getServerNumber().startsWith("9.");
    if (name != null && isNine) System.setProperty(PROPERTY, name);
    if (name != null) jasper.addInitParameter("generatedJspPackageName", isNine ? "unread" : name);
    Cleanup.whenOver(() -> System.clearProperty(PROPERTY));

    Method of =
        Class.forName("sessionmesh.tomcat.internal.release.ApplicationFacts")
            .getDeclaredMethod("of", Context.class);
    of.setAccessible(true);
    List<?> facts = (List<?>) of.invoke(null, context);
    assertEquals(
        folder == null ? null : work.resolve(folder).toFile(), valueOf("compiledPages", facts));
    assertEquals(work.resolve("org/apache/jsp/tag").toFile(), valueOf("compiledTags", facts));
  }

  private static Object valueOf(String name, List<?> facts) {
    return facts.contains(name) ? facts.get(facts.indexOf(name) + 1) : null;
  }
}
