package sessionmesh.tomcat;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.properties.HasOwner;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.syntax.ArchRuleDefinition;
import org.apache.catalina.Session;
import org.junit.jupiter.api.Test;
import sessionmesh.tomcat.internal.attribute.SessionAccess;
import sessionmesh.tomcat.internal.handover.TurnHold;
import sessionmesh.tomcat.internal.session.SessionServices;

class PackagesTest {
  private static final String TOP = "sessionmesh.tomcat";
  private static final JavaClasses JAR =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages(TOP);

  /** Applications name these, so they cannot move down. They depend on nothing of ours. */
  private static final DescribedPredicate<JavaClass> LEAF =
      belongToAnyOf(AttributeException.class, MeshUnavailableException.class);

  private static final DescribedPredicate<JavaClass> NO_LEAF = DescribedPredicate.not(LEAF);

  @Test
  void internalPackagesHaveNoDependencyCycles() {
    slices().matching(TOP + ".internal.(**)").should().beFreeOfCycles().check(JAR);
  }

  @Test
  void internalPackagesDependOnlyOnLeafClassesOfThePublicPackage() {
    noClasses()
        .that()
        .resideInAPackage("..internal..")
        .should()
        .dependOnClassesThat(resideInAPackage(TOP).and(NO_LEAF))
        .check(JAR);
    noClasses()
        .that(LEAF)
        .should()
        .dependOnClassesThat(resideInAPackage(TOP + "..").and(NO_LEAF))
        .check(JAR);
  }

  @Test
  void idChangeAndLogoutClassesAccessNoSessionFieldDirectly() {
    DescribedPredicate<JavaClass> isSession = JavaClass.Predicates.assignableTo(Session.class);
    noClasses()
        .that()
        .haveNameMatching(".*\\.(IdChange|Logout)")
        .should()
        .accessFieldWhere(JavaAccess.Predicates.target(HasOwner.Predicates.With.owner(isSession)))
        .check(JAR);
  }

  @Test
  void noClassCanAssignAnothersFieldOfARequest() {
    ArchRuleDefinition.fields()
        .that()
        .areDeclaredInClassesThat(belongToAnyOf(SessionAccess.class, TurnHold.class))
        .and()
        .areNotStatic()
        .should()
        .bePrivate()
        .check(JAR);
    ArchRuleDefinition.fields()
        .that()
        .areDeclaredInClassesThat(resideInAPackage("..internal.request"))
        .should()
        .bePrivate()
        .orShould()
        .beFinal()
        .check(JAR);
  }

  @Test
  void sessionServicesDependOnNoOtherClassOfTheSessionPackage() {
    noClasses()
        .that(belongToAnyOf(SessionServices.class))
        .should()
        .dependOnClassesThat(resideInAPackage("..internal.session"))
        .check(JAR);
  }

  /** One jar runs on Tomcat 9 and on 10.1, which have these types in different packages. */
  @Test
  void noClassUsesAServletType() {
    noClasses()
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("javax.servlet..", "jakarta.servlet..")
        .check(JAR);
  }

  @Test
  void lowLevelPackagesUseNoTomcatClassesExceptLogging() {
    noClasses()
        .that()
        .resideInAnyPackage("..report", "..jvm", "..value", "..sidecar", "..attribute")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("org.apache.catalina..", "org.apache.coyote..", "org.apache.tomcat..")
        .check(JAR);
  }
}
