<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>example.sessionmesh</groupId>
    <artifactId>session-mesh-tomcat-versions</artifactId>
    <version>0.22.0</version>
  </parent>

  <artifactId>session-mesh-tests-on-lowest</artifactId>

  <properties>
    <embedded.version>9.0.48</embedded.version>
    <servlet.package>javax.servlet</servlet.package>
    <!-- This release has no early hints. -->
    <test>${protocol.tests},!FirstByteTest#earlyHints*</test>
  </properties>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
