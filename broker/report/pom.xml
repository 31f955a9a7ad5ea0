<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.moldau</groupId>
    <artifactId>moldau</artifactId>
    <version>0.11.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>moldau-report</artifactId>
  <description>What there is to say about a cluster and to do with it, once for the commands and for the HTTP port</description>

  <dependencies>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-admin</artifactId></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-consumer-client</artifactId></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-producer-client</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- The admin client in memory serves the tests of the HTTP port and of the commands. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <goals><goal>test-jar</goal></goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
