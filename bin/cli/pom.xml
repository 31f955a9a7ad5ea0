<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.moldau</groupId>
    <artifactId>moldau</artifactId>
    <version>0.11.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>moldau-cli</artifactId>
  <description>The commands, and those that stand in for Kafka's tools</description>

  <dependencies>
    <!-- The compiler reads the annotations of ZooKeeper's classes. -->
    <dependency><groupId>com.github.spotbugs</groupId><artifactId>spotbugs-annotations</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-server</artifactId></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-producer-client</artifactId></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-consumer-client</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.jline</groupId><artifactId>jline</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <dependency><groupId>org.ow2.asm</groupId><artifactId>asm</artifactId></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-protocol</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-report</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-server</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
</project>
