<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.moldau</groupId>
    <artifactId>moldau</artifactId>
    <version>0.11.0</version>
    <relativePath>../pom.xml</relativePath>
  </parent>

  <artifactId>moldau-broker</artifactId>
  <description>A broker with its core and all optional parts</description>

  <dependencies>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-broker-node</artifactId></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-broker-inspection</artifactId></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-broker-queues</artifactId></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-broker-tiering</artifactId></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-broker-maintenance</artifactId></dependency>
  </dependencies>
</project>
