<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.moldau</groupId>
    <artifactId>moldau</artifactId>
    <version>0.11.0</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>

  <artifactId>moldau-broker-inspection</artifactId>
  <description>SQL queries and rules over the state of a cluster</description>

  <dependencies>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-broker-requests</artifactId></dependency>
    <dependency><groupId>com.h2database</groupId><artifactId>h2</artifactId></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-protocol</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-controller</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
</project>
