<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.moldau</groupId>
    <artifactId>moldau</artifactId>
    <version>0.11.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>moldau-embedded</artifactId>
  <description>Brokers inside the JVM of a test, with an annotation for JUnit 5 and Spring</description>

  <properties>
    <!-- The broker's libraries without ZooKeeper, the quorum, SQL, Chronicle and epoll. -->
    <carried>io.netty,com.fasterxml.jackson.core,org.slf4j,org.pcollections,io.dropwizard.metrics,org.hdrhistogram,at.yawk.lz4,com.github.luben,org.xerial.snappy,com.google.re2j,org.bitbucket.b_c</carried>
    <not.carried>netty-transport-classes-epoll,netty-transport-native-epoll,metrics-jmx</not.carried>
  </properties>

  <dependencies>
    <!-- The jar carries these where only its own class loader finds them, so a user's build gets none. -->
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-broker</artifactId><optional>true</optional></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-admin</artifactId><optional>true</optional></dependency>
    <!-- A test brings its own, or does without. -->
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.springframework</groupId><artifactId>spring-test</artifactId><version>${spring.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>org.springframework</groupId><artifactId>spring-context</artifactId><version>${spring.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId></plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-javadoc-plugin</artifactId>
        <configuration>
          <excludePackageNames>io.moldau.embedded.runtime</excludePackageNames>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>runtime</id>
            <phase>prepare-package</phase>
            <goals><goal>unpack-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <includeGroupIds>io.moldau,${carried}</includeGroupIds>
              <excludeArtifactIds>${not.carried}</excludeArtifactIds>
              <excludes>META-INF/**,module-info.class</excludes>
              <overWriteReleases>true</overWriteReleases>
              <outputDirectory>${project.build.outputDirectory}/META-INF/moldau/runtime</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>notices</id>
            <phase>prepare-package</phase>
            <goals><goal>unpack-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <includeGroupIds>${carried}</includeGroupIds>
              <excludeArtifactIds>${not.carried}</excludeArtifactIds>
              <includes>${licence.files}</includes>
              <useSubDirectoryPerArtifact>true</useSubDirectoryPerArtifact>
              <markersDirectory>${project.build.directory}/notices</markersDirectory>
              <outputDirectory>${project.build.outputDirectory}/META-INF/licenses</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Against the jar, and without the options that Moldau's other tests give their JVM. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <argLine>-Xmx${test.heap} -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Djava.io.tmpdir=${project.build.directory}</argLine>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
