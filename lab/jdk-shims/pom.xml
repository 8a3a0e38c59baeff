<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>quorate-browser-shims</artifactId>
  <name>quorate-browser-shims</name>
  <description>Replacements for JDK and library classes in the browser build of the lab.</description>

  <properties>
    <module.name>io.quorate.browser.shims</module.name>
    <!-- The shims keep the class names and identity comparisons of the classes they replace. -->
    <errorprone.off.module>-Xep:ReferenceEquality:OFF -Xep:JdkObsolete:OFF -Xep:JavaDurationGetSecondsToToSeconds:OFF</errorprone.off.module>
    <heads>${project.build.directory}/generated-sources/heads</heads>
    <!-- This module is only used to build the page, so it is not installed or deployed. -->
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.teavm</groupId>
      <artifactId>teavm-core</artifactId>
      <version>${teavm.version}</version>
      <scope>provided</scope>
    </dependency>
    <!-- Inputs and tools for generating the instrumented protocol classes below. -->
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-sim</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-backend-raft</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-backend-vsr</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-backend-paxos</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-backend-s3</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>heads</id>
            <phase>generate-sources</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${java.home}/bin/java</executable>
              <arguments>
                <argument>-XX:TieredStopAtLevel=1</argument>
                <argument>${project.basedir}/src/build/ProtoGenerator.java</argument>
                <argument>${heads}</argument>
                <argument>raft</argument>
                <argument>${root.dir}/backend-raft/src/main/protobuf/quorate/raft/v1/raft.proto</argument>
                <argument>vsr</argument>
                <argument>${root.dir}/backend-vsr/src/main/protobuf/quorate/vsr/v1/vsr.proto</argument>
                <argument>paxos</argument>
                <argument>${root.dir}/backend-paxos/src/main/protobuf/quorate/paxos/v1/paxos.proto</argument>
                <argument>s3</argument>
                <argument>${root.dir}/backend-s3/src/main/protobuf/quorate/s3/v1/s3.proto</argument>
              </arguments>
            </configuration>
          </execution>
          <!-- Generates protocol classes whose rules can be disabled. They precede the originals on
               TeaVM's class path. -->
          <execution>
            <id>rules-left-out</id>
            <phase>process-classes</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${java.home}/bin/java</executable>
              <classpathScope>test</classpathScope>
              <arguments>
                <argument>-XX:TieredStopAtLevel=1</argument>
                <argument>-classpath</argument>
                <classpath/>
                <argument>io.quorate.sim.mutant.RuleMutants</argument>
                <argument>${project.build.outputDirectory}</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <version>3.9.1</version>
        <executions>
          <execution>
            <id>heads</id>
            <phase>generate-sources</phase>
            <goals>
              <goal>add-source</goal>
            </goals>
            <configuration>
              <sources>
                <source>${heads}</source>
              </sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
