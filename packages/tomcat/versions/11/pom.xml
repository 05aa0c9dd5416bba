<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>example.sessionmesh</groupId>
    <artifactId>session-mesh-tomcat-versions</artifactId>
    <version>0.22.0</version>
  </parent>

  <artifactId>session-mesh-tests-on-11</artifactId>

  <properties>
    <embedded.version>${tomcat11.version}</embedded.version>
  </properties>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
