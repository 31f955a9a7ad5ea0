<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.moldau</groupId>
    <artifactId>moldau</artifactId>
    <version>0.11.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>moldau-admin</artifactId>
  <description>The admin client</description>

  <dependencies>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-protocol</artifactId></dependency>
    <!-- For ZooKeeperUsers alone. -->
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-controller</artifactId><optional>true</optional></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-protocol</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId></plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-javadoc-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>
