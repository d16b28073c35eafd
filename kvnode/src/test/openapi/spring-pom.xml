<?xml version="1.0" encoding="UTF-8"?>
<!-- .ci/openapi builds the Spring Boot example of docs/develop/clients.md with this, and names the client's jar in client.jar. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>3.5.16</version>
    <relativePath/>
  </parent>
  <groupId>shop</groupId>
  <artifactId>shop</artifactId>
  <version>1</version>
  <properties>
    <maven.compiler.failOnWarning>true</maven.compiler.failOnWarning>
  </properties>
  <dependencies>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-web</artifactId>
    </dependency>
    <!-- With this scope nothing has to be installed into the local repository. -->
    <dependency>
      <groupId>dev.kvorum</groupId>
      <artifactId>kvorum-client</artifactId>
      <version>0</version>
      <scope>system</scope>
      <systemPath>${client.jar}</systemPath>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-maven-plugin</artifactId>
        <configuration>
          <includeSystemScope>true</includeSystemScope>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
