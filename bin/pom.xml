<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.moldau</groupId>
    <artifactId>moldau</artifactId>
    <version>0.11.0</version>
    <relativePath>../pom.xml</relativePath>
  </parent>

  <artifactId>moldau-bin</artifactId>
  <description>The launch scripts, and the jar that they start</description>

  <dependencies>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-cli</artifactId></dependency>
    <!-- On no class path: a broker with plug-ins loads it from lib/plugins. -->
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-plugins</artifactId><scope>provided</scope></dependency>
    <!-- Likewise from lib/s3, for a bucket in S3. -->
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-s3</artifactId><scope>provided</scope></dependency>
  </dependencies>

  <build>
    <!-- bin/moldau starts target/moldau.jar, which names everything else in its manifest. -->
    <finalName>moldau</finalName>
    <resources>
      <resource>
        <directory>..</directory>
        <targetPath>META-INF</targetPath>
        <includes>
          <include>NOTICE</include>
        </includes>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifest>
              <mainClass>io.moldau.cli.Moldau</mainClass>
              <addClasspath>true</addClasspath>
              <classpathPrefix>lib/</classpathPrefix>
              <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
            </manifest>
            <manifestEntries>
              <Add-Opens>java.base/java.lang.reflect java.base/java.nio</Add-Opens>
              <Add-Exports>java.base/sun.nio.ch java.base/jdk.internal.ref</Add-Exports>
              <!-- For epoll and the codecs; Java 24 and later would warn. -->
              <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>class-path</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>plug-ins</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeArtifactIds>moldau-plugins,kafka-clients</includeArtifactIds>
              <outputDirectory>${project.build.directory}/lib/plugins</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>s3</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>provided</includeScope>
              <excludeArtifactIds>moldau-plugins,kafka-clients</excludeArtifactIds>
              <outputDirectory>${project.build.directory}/lib/s3</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
