<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.moldau</groupId>
  <artifactId>moldau</artifactId>
  <version>0.11.0</version>
  <packaging>pom</packaging>
  <name>Moldau</name>
  <description>A partitioned, replicated commit-log broker that speaks Apache Kafka's protocol</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
    </license>
  </licenses>

  <modules>
    <!-- In the order in which they are built: the long way to the system tests first, the others beside it. -->
    <module>config/keys</module>
    <module>protocol/generator</module>
    <module>protocol</module>
    <module>controller</module>
    <module>broker/core/log</module>
    <module>broker/core/replication</module>
    <module>broker/core/coordinators</module>
    <module>broker/core/requests</module>
    <module>broker/core/node</module>
    <module>broker/parts/inspection</module>
    <module>broker/parts/queues</module>
    <module>broker/parts/tiering</module>
    <module>broker/parts/maintenance</module>
    <module>broker</module>
    <module>producer-client</module>
    <module>consumer-client</module>
    <module>controller/admin</module>
    <module>broker/report</module>
    <module>broker/plugins</module>
    <module>broker/s3</module>
    <module>broker/server</module>
    <module>bin/cli</module>
    <module>broker/embedded</module>
    <module>protocol/compat</module>
    <module>bin</module>
    <module>bin/dist</module>
    <module>system-tests/oracle</module>
    <module>system-tests</module>
  </modules>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>

    <netty.version>4.2.22.Final</netty.version>
    <zookeeper.version>3.9.7</zookeeper.version>
    <curator.version>5.9.0</curator.version>
    <chronicle-bytes.version>2026.4</chronicle-bytes.version>
    <jctools.version>4.0.7</jctools.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <pcollections.version>4.0.2</pcollections.version>
    <h2.version>2.5.252</h2.version>
    <microraft.version>0.9</microraft.version>
    <aws.version>2.59.7</aws.version>
    <jackson.version>2.22.4</jackson.version>
    <metrics.version>4.2.40</metrics.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.5.38</logback.version>
    <lz4.version>1.13.0</lz4.version>
    <zstd.version>1.5.7-28</zstd.version>
    <snappy.version>1.1.10.12</snappy.version>
    <jose4j.version>0.9.7</jose4j.version>
    <asm.version>9.10.1</asm.version>
    <re2j.version>1.8</re2j.version>
    <jline.version>3.30.17</jline.version>
    <picocli.version>4.7.7</picocli.version>
    <guava.version>33.8.0-jre</guava.version>
    <!-- 10.26.5 to 10.28.1 have CVE-2026-22028, and no release with the fix has a WebJar. -->
    <preact.version>10.26.4</preact.version>
    <uplot.version>1.6.30</uplot.version>
    <spotbugs-annotations.version>4.9.3</spotbugs-annotations.version>
    <jspecify.version>1.0.1</jspecify.version>

    <junit.version>5.14.4</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.3.0</awaitility.version>
    <archunit.version>1.5.0</archunit.version>
    <japicmp.version>0.27.0</japicmp.version>
    <jmh.version>1.37</jmh.version>
    <spring.version>6.2.19</spring.version>
    <kafka.version>3.9.2</kafka.version>

    <errorprone.version>2.42.0</errorprone.version>
    <nullaway.version>0.14.3</nullaway.version>
    <palantir.version>2.103.0</palantir.version>

    <!-- What Chronicle Bytes and Netty's direct buffers need; the launcher's jar manifest carries the same. -->
    <jvm.flags>${new.jvm.flags} --add-opens=java.base/java.lang.reflect=ALL-UNNAMED --add-opens=java.base/java.nio=ALL-UNNAMED --add-exports=java.base/sun.nio.ch=ALL-UNNAMED --add-exports=java.base/jdk.internal.ref=ALL-UNNAMED -Dio.netty.tryReflectionSetAccessible=true -Dchronicle.analytics.disable=true -Dchronicle.announcer.disable=true</jvm.flags>
    <!-- When the libraries get their jars of sources and Javadoc. -->
    <library.jars.phase>package</library.jars.phase>
    <new.jvm.flags/>
    <test.heap>512m</test.heap>
    <!-- In the jars of libraries. -->
    <licence.files>**/LICENSE*,**/NOTICE*,**/license*,**/notice*</licence.files>
    <!-- Libraries such as H2 and the JDK translate messages that tests compare. -->
    <test.locale>-Duser.language=en -Duser.country=US</test.locale>
    <!-- Most test JVMs live for seconds: the optimising compiler and the bytecode verifier cost them more than they give. -->
    <light.jvm>-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:C1MaxInlineSize=16 -XX:Tier3BackEdgeThreshold=5000 -XX:MetaspaceSize=200m -XX:ReservedCodeCacheSize=160m -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote</light.jvm>
    <test.jvm>${light.jvm}</test.jvm>
    <!-- How many JVMs share the tests of a module: two where nothing else can be built meanwhile. -->
    <test.forks>1</test.forks>
    <!-- What tests print goes to files in the directory of their reports. The terminal gets totals and failures. -->
    <maven.test.redirectTestOutputToFile>true</maven.test.redirectTestOutputToFile>
    <surefire.printSummary>false</surefire.printSummary>
    <!-- Tests with this tag are long, timed or random; the profile "chaos" runs them, too. -->
    <tests.left.out>chaos</tests.left.out>
    <!-- Whether randomised tests take a new seed in each build. -->
    <seed.random>false</seed.random>
    <!-- How many simulated clusters a build runs, from which seed on, or for how many minutes. -->
    <sim.seeds>64</sim.seeds>
    <sim.mistakes>20</sim.mistakes>
    <quorum.seeds>30</quorum.seeds>
    <sim.from>1</sim.from>
    <sim.minutes>0</sim.minutes>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>

      <dependency><groupId>io.moldau</groupId><artifactId>moldau-config</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-protocol-generator</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-protocol</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-protocol</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-controller</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-controller</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-producer-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-consumer-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-broker</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-broker-log</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-broker-log</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-broker-replication</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-broker-replication</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-broker-coordinators</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-broker-coordinators</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-broker-requests</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-broker-requests</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-broker-node</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-broker-inspection</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-broker-queues</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-broker-tiering</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-broker-tiering</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-broker-maintenance</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-admin</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-report</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-report</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-plugins</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-s3</artifactId><version>${project.version}</version></dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><version>${aws.version}</version>
        <exclusions>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><version>${aws.version}</version>
        <exclusions>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId><version>${aws.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-server</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-server</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.moldau</groupId><artifactId>moldau-bin</artifactId><version>${project.version}</version></dependency>

      <dependency>
        <groupId>org.apache.zookeeper</groupId>
        <artifactId>zookeeper</artifactId>
        <version>${zookeeper.version}</version>
        <exclusions>
          <exclusion><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId></exclusion>
          <exclusion><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></exclusion>
          <exclusion><groupId>ch.qos.logback</groupId><artifactId>logback-core</artifactId></exclusion>
        </exclusions>
      </dependency>
      <!-- Curator asks for a release with CVE-2026-102554. -->
      <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>${guava.version}</version></dependency>
      <dependency><groupId>org.apache.curator</groupId><artifactId>curator-framework</artifactId><version>${curator.version}</version></dependency>
      <dependency><groupId>org.apache.curator</groupId><artifactId>curator-client</artifactId><version>${curator.version}</version></dependency>
      <dependency><groupId>org.apache.curator</groupId><artifactId>curator-test</artifactId><version>${curator.version}</version></dependency>
      <dependency>
        <groupId>net.openhft</groupId>
        <artifactId>chronicle-bytes</artifactId>
        <version>${chronicle-bytes.version}</version>
        <exclusions>
          <exclusion><groupId>net.openhft</groupId><artifactId>chronicle-analytics</artifactId></exclusion>
          <!-- Nine megabytes of bindings to the C library, which ChronicleMapping turns off. -->
          <exclusion><groupId>net.java.dev.jna</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>com.github.jnr</groupId><artifactId>*</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId><version>${pcollections.version}</version></dependency>
      <dependency><groupId>com.h2database</groupId><artifactId>h2</artifactId><version>${h2.version}</version></dependency>
      <dependency><groupId>io.microraft</groupId><artifactId>microraft</artifactId><version>${microraft.version}</version></dependency>
      <dependency><groupId>org.jctools</groupId><artifactId>jctools-core</artifactId><version>${jctools.version}</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId><version>${metrics.version}</version></dependency>
      <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-jmx</artifactId><version>${metrics.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><version>${lz4.version}</version></dependency>
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>${zstd.version}</version></dependency>
      <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><version>${snappy.version}</version></dependency>
      <dependency><groupId>org.bitbucket.b_c</groupId><artifactId>jose4j</artifactId><version>${jose4j.version}</version></dependency>
      <dependency><groupId>org.ow2.asm</groupId><artifactId>asm</artifactId><version>${asm.version}</version></dependency>
      <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>${re2j.version}</version></dependency>
      <dependency><groupId>org.jline</groupId><artifactId>jline</artifactId><version>${jline.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>org.webjars.npm</groupId><artifactId>preact</artifactId><version>${preact.version}</version></dependency>
      <dependency><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><version>${uplot.version}</version></dependency>
      <dependency><groupId>javax.servlet</groupId><artifactId>javax.servlet-api</artifactId><version>3.1.0</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>com.github.spotbugs</groupId><artifactId>spotbugs-annotations</artifactId><version>${spotbugs-annotations.version}</version></dependency>

      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>${awaitility.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><version>${archunit.version}</version></dependency>
      <dependency>
        <groupId>com.github.siom79.japicmp</groupId>
        <artifactId>japicmp</artifactId>
        <version>${japicmp.version}</version>
        <exclusions>
          <!-- Curator's Guava serves it. -->
          <exclusion><groupId>com.google.guava</groupId><artifactId>guava</artifactId></exclusion>
          <exclusion><groupId>org.glassfish.jaxb</groupId><artifactId>jaxb-runtime</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></dependency>
      <dependency>
        <groupId>org.apache.kafka</groupId>
        <artifactId>kafka-clients</artifactId>
        <version>${kafka.version}</version>
        <exclusions>
          <exclusion><groupId>org.lz4</groupId><artifactId>lz4-java</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <!-- For its generated records alone, which the tests compare ours with. -->
        <groupId>org.apache.kafka</groupId>
        <artifactId>kafka-group-coordinator</artifactId>
        <version>${kafka.version}</version>
        <exclusions>
          <exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <!-- The same for the records of transactions. -->
        <groupId>org.apache.kafka</groupId>
        <artifactId>kafka-transaction-coordinator</artifactId>
        <version>${kafka.version}</version>
        <exclusions>
          <exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion>
        </exclusions>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <!-- Every module is written, checked for nulls and tested with the same few tools. -->
  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.3.1</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.1.4</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-deploy-plugin</artifactId><version>3.1.4</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.9.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId><version>3.6.1</version></plugin>
        <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.6.4</version></plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>license-maven-plugin</artifactId>
          <version>2.7.1</version>
          <configuration>
            <excludedScopes>test,provided</excludedScopes>
            <sortArtifactByName>true</sortArtifactByName>
            <force>true</force>
            <addOutputDirectoryAsResourceDir>false</addOutputDirectoryAsResourceDir>
          </configuration>
        </plugin>
        <plugin><groupId>org.codehaus.mojo</groupId><artifactId>build-helper-maven-plugin</artifactId><version>3.6.2</version></plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <showWarnings>true</showWarnings>
            <compilerArgs>
              <arg>-Xlint:all,-processing,-serial</arg>
              <arg>-Werror</arg>
              <arg>-parameters</arg>
              <!-- Concatenation through invokedynamic spins a class per shape at every start; this does it once, here. -->
              <arg>-XDstringConcat=inline</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.6.1</version>
          <configuration>
            <argLine>-Xmx${test.heap} ${test.jvm} ${test.locale} ${jvm.flags}</argLine>
            <forkCount>${test.forks}</forkCount>
            <trimStackTrace>false</trimStackTrace>
            <excludedGroups>${tests.left.out}</excludedGroups>
            <environmentVariables>
              <LANGUAGE>C</LANGUAGE> <!-- as in bin/moldau -->
            </environmentVariables>
            <systemPropertyVariables>
              <seed.random>${seed.random}</seed.random>
              <!-- For BuildProgress. -->
              <junit.jupiter.extensions.autodetection.enabled>true</junit.jupiter.extensions.autodetection.enabled>
              <!-- LeakGuard tracks every buffer of its class. A random sample from another class would fail it by chance. -->
              <io.netty.leakDetection.level>disabled</io.netty.leakDetection.level>
              <sim.seeds>${sim.seeds}</sim.seeds>
              <sim.mistakes>${sim.mistakes}</sim.mistakes>
              <quorum.seeds>${quorum.seeds}</quorum.seeds>
              <sim.from>${sim.from}</sim.from>
              <sim.minutes>${sim.minutes}</sim.minutes>
            </systemPropertyVariables>
          </configuration>
        </plugin>
        <plugin>
          <!-- A library names this plug-in and the next one to get their jars. -->
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-source-plugin</artifactId>
          <version>3.4.0</version>
          <executions>
            <execution><id>sources</id><phase>${library.jars.phase}</phase><goals><goal>jar-no-fork</goal></goals></execution>
          </executions>
        </plugin>
        <plugin>
          <!-- In sourceFileIncludes name whole packages: on a part of one, Javadoc 17 fails at a type nested in a record. -->
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <quiet>true</quiet>
            <notimestamp>true</notimestamp>
            <doclint>none</doclint>
            <use>false</use>
            <bottom>Moldau ${project.version}</bottom>
            <detectOfflineLinks>false</detectOfflineLinks>
            <additionalJOptions>
              <option>-J-XX:+UseSerialGC</option>
              <option>-J-XX:TieredStopAtLevel=1</option>
            </additionalJOptions>
          </configuration>
          <executions>
            <execution><id>javadoc</id><phase>${library.jars.phase}</phase><goals><goal>jar</goal></goals></execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.7.0</version>
        <executions>
          <execution>
            <id>rules</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireJavaVersion><version>[17,)</version></requireJavaVersion>
                <requireMavenVersion><version>[3.6.3,)</version></requireMavenVersion>
                <dependencyConvergence/>
                <bannedDependencies>
                  <excludes>
                    <exclude>org.lz4:*</exclude>
                    <exclude>log4j:log4j</exclude>
                    <exclude>net.openhft:chronicle-analytics</exclude>
                  </excludes>
                  <message>org.lz4 has CVE-2025-12183 and CVE-2025-66566: at.yawk.lz4 takes its place.</message>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Bound to no phase: .ci/run checks the format of everything at once, beside the build. -->
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.11.0</version>
        <configuration>
          <java>
            <includes>
              <include>src/main/java/**/*.java</include>
              <include>src/test/java/**/*.java</include>
              <include>bench/src/**/*.java</include>
            </includes>
            <!-- It also removes unused imports. -->
            <palantirJavaFormat>
              <version>${palantir.version}</version>
            </palantirJavaFormat>
            <trimTrailingWhitespace/>
            <endWithNewline/>
          </java>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Two lines for each module that has code, in place of the fifty that .mvn/jvm.config turns off. -->
      <id>progress</id>
      <activation>
        <file><exists>${basedir}/src</exists></file>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>compiled</id>
                <phase>process-test-classes</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <executable>${maven.multiModuleProjectDirectory}/.mvn/progress</executable>
                  <commandlineArgs>compiled ${project.artifactId}</commandlineArgs>
                </configuration>
              </execution>
              <execution>
                <id>tested</id>
                <phase>test</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <executable>${maven.multiModuleProjectDirectory}/.mvn/progress</executable>
                  <commandlineArgs>tested ${project.artifactId}</commandlineArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- The tests that -Dtest names print to the terminal, stack traces included. -->
      <id>named-tests</id>
      <activation>
        <property><name>test</name></property>
      </activation>
      <properties>
        <maven.test.redirectTestOutputToFile>false</maven.test.redirectTestOutputToFile>
        <surefire.printSummary>true</surefire.printSummary>
      </properties>
    </profile>
    <profile>
      <!-- Error Prone and NullAway, which take several times as long as the compiler. -->
      <id>ci</id>
      <modules>
        <module>.ci/analysis</module>
      </modules>
    </profile>
    <profile>
      <!-- As in bin/moldau and its jar's manifest. -->
      <id>new-jvm</id>
      <activation>
        <jdk>[23,)</jdk>
      </activation>
      <properties>
        <new.jvm.flags>--sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED</new.jvm.flags>
      </properties>
    </profile>
    <profile>
      <id>image</id>
      <modules>
        <module>bin/image</module>
      </modules>
    </profile>
    <profile>
      <!-- Nothing but simulated clusters, on one seed after the other, for as long as is said. -->
      <id>soak</id>
      <properties>
        <test>SimulationTest</test>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
        <maven.test.redirectTestOutputToFile>false</maven.test.redirectTestOutputToFile>
        <sim.minutes>60</sim.minutes>
        <sim.from>1000000</sim.from>
        <test.jvm>-XX:+UseSerialGC</test.jvm>
      </properties>
    </profile>
    <profile>
      <!-- Everything: also what is long, timed or random. system-tests adds its part and a page that sums it up. -->
      <id>chaos</id>
      <properties>
        <tests.left.out/>
        <seed.random>true</seed.random>
        <sim.seeds>1000</sim.seeds>
        <sim.mistakes>1000</sim.mistakes>
        <quorum.seeds>1000</quorum.seeds>
      </properties>
    </profile>
    <profile>
      <!-- For .ci/long, which starts the JVMs of the tests itself. -->
      <id>long</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>test-classpath</id>
                <phase>package</phase>
                <goals><goal>build-classpath</goal></goals>
                <configuration>
                  <outputFile>${project.build.directory}/test.classpath</outputFile>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- What bin/moldau builds on its first run: the same classes, without the checks a developer wants and without tests. -->
      <id>quick</id>
      <properties>
        <skipTests>true</skipTests>
        <enforcer.skip>true</enforcer.skip>
        <library.jars.phase>none</library.jars.phase>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <compilerArgs combine.self="override">
                <arg>-parameters</arg>
                <arg>-XDstringConcat=inline</arg>
              </compilerArgs>
              <proc>none</proc>
            </configuration>
            <executions>
              <execution><id>default-testCompile</id><phase>none</phase></execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution><id>default-test</id><phase>none</phase></execution>
            </executions>
          </plugin>
          <plugin>
            <!-- These would download the dependencies of the tests. -->
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution><id>compiled</id><phase>none</phase></execution>
              <execution><id>tested</id><phase>none</phase></execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
