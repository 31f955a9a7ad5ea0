<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.moldau</groupId>
    <artifactId>moldau</artifactId>
    <version>0.11.0</version>
    <relativePath>../pom.xml</relativePath>
  </parent>

  <artifactId>moldau-system-tests</artifactId>
  <description>Whole processes, real clients, faults</description>

  <properties>
    <oracle.directory>${project.basedir}/oracle/target</oracle.directory>
    <moldau.classpath.file>${project.build.directory}/moldau.classpath</moldau.classpath.file>
    <!-- Which broker the tests of one broker run against: moldau, or kafka to check the test itself. -->
    <broker.under.test>moldau</broker.under.test>
    <!-- The number of kills in KillIT and of broker failures in GroupFailoverIT: more with the profile "chaos". -->
    <moldau.kills>2</moldau.kills>
    <moldau.ends>1</moldau.ends>
    <test.forks>2</test.forks>
  </properties>

  <dependencies>
    <!-- These, and what they depend on, are also the class path of a broker process. -->
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-bin</artifactId></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-producer-client</artifactId></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-consumer-client</artifactId></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-controller</artifactId></dependency>
    <dependency>
      <groupId>io.moldau</groupId>
      <artifactId>moldau-oracle</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
      <exclusions>
        <exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.moldau</groupId>
      <artifactId>moldau-dist</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
    </dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-embedded</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <!-- For ArchitectureTest; a broker finds it in lib/plugins. -->
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-plugins</artifactId><scope>test</scope></dependency>
    <!-- For its tests against a server; a broker finds it in lib/s3. -->
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-s3</artifactId><scope>test</scope></dependency>
    <!-- The compiler warns when it does not find the annotations of ZooKeeper's classes. -->
    <dependency><groupId>com.github.spotbugs</groupId><artifactId>spotbugs-annotations</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-pkitesting</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.github.siom79.japicmp</groupId><artifactId>japicmp</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-protocol</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-controller</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-broker-log</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-broker-replication</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-broker-coordinators</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-broker-requests</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-broker-tiering</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>

  <build>
    <testResources>
      <testResource><directory>src/test/resources</directory></testResource>
      <testResource><directory>src/test/filtered</directory><filtering>true</filtering></testResource>
    </testResources>
    <plugins>
      <plugin>
        <!-- The benchmarks start brokers with the tests' classes. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>benchmarks</id>
            <goals><goal>add-test-source</goal></goals>
            <configuration>
              <sources><source>bench/src</source></sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <skipIfEmpty>true</skipIfEmpty>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>moldau-classpath</id>
            <phase>process-test-classes</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputFile>${moldau.classpath.file}</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- *Test: no process started. *IT: brokers and clients in processes of their own. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <argLine>-Xmx${test.heap} ${light.jvm} ${test.locale} ${jvm.flags}</argLine>
          <forkCount>4</forkCount> <!-- most tests wait most of the time -->
          <runOrder>alphabetical</runOrder> <!-- the same on every machine; chaos, with the longest, comes first -->
          <trimStackTrace>false</trimStackTrace>
          <failIfNoSpecifiedTests>false</failIfNoSpecifiedTests> <!-- -Dit.test names a test of one execution -->
          <classesDirectory>${project.build.outputDirectory}</classesDirectory>
          <environmentVariables>
            <LANGUAGE>C</LANGUAGE> <!-- as in bin/moldau -->
          </environmentVariables>
          <systemPropertyVariables>
            <moldau.oracle.directory>${oracle.directory}</moldau.oracle.directory>
            <moldau.classpath.file>${moldau.classpath.file}</moldau.classpath.file>
            <moldau.broker.under.test>${broker.under.test}</moldau.broker.under.test>
            <moldau.runs.directory>${project.build.directory}/runs</moldau.runs.directory>
            <moldau.jvm.options>${light.jvm}</moldau.jvm.options>
            <moldau.kills>${moldau.kills}</moldau.kills>
            <moldau.ends>${moldau.ends}</moldau.ends>
            <seed.random>${seed.random}</seed.random>
            <logback.configurationFile>logback-clients.xml</logback.configurationFile>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <id>processes</id>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
            <configuration>
              <excludedGroups>chaos</excludedGroups>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>done</id>
            <phase>verify</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>echo</executable>
              <commandlineArgs>Done. Logs: target/surefire-reports in each module, system-tests/target/failsafe-reports, system-tests/target/runs</commandlineArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- All tests with processes. Those that measure run last, one at a time. -->
      <id>chaos</id>
      <properties>
        <moldau.kills>10</moldau.kills>
        <moldau.ends>3</moldau.ends>
        <!-- A thousand simulated clusters repay the optimising compiler. -->
        <test.jvm>-XX:+UseSerialGC</test.jvm>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
            <executions>
              <execution>
                <id>processes</id>
                <configuration>
                  <forkCount>3</forkCount> <!-- each runs a cluster under load -->
                  <excludedGroups>timed</excludedGroups>
                </configuration>
              </execution>
              <execution>
                <id>timed</id>
                <goals><goal>integration-test</goal></goals>
                <configuration>
                  <forkCount>1</forkCount>
                  <groups>timed</groups>
                  <!-- With the optimising compiler, as in production. -->
                  <argLine>-Xmx${test.heap} -XX:+UseSerialGC ${test.locale} ${jvm.flags}</argLine>
                  <systemPropertyVariables>
                    <moldau.jvm.options>-XX:+UseSerialGC</moldau.jvm.options>
                  </systemPropertyVariables>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>summary</id>
                <phase>post-integration-test</phase>
                <goals><goal>java</goal></goals>
                <configuration>
                  <mainClass>io.moldau.chaos.Summary</mainClass>
                  <classpathScope>test</classpathScope>
                  <arguments>
                    <argument>${project.basedir}/..</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
