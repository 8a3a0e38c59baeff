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

  <artifactId>quorate-sim</artifactId>
  <name>quorate-sim</name>
  <description>Contract test suites and mutation testing for backends, transports and stores.</description>

  <properties>
    <module.name>io.quorate.sim</module.name>
    <!-- Simulated clients and checkers attach callbacks to futures and ignore the returned stage. -->
    <errorprone.off.module>-Xep:FutureReturnValueIgnored:OFF</errorprone.off.module>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-testkit</artifactId>
    </dependency>
    <!-- Only LocalCluster needs the node, so users of the contract suites do not inherit it. -->
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-node</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>compile</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>compile</scope>
    </dependency>
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-testkit</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- The protobuf plugin of the backends resolves test dependencies even in "mvn compile", so
           the test jar must exist by then. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <phase>compile</phase>
          </execution>
        </executions>
      </plugin>
      <!-- The backends' tests use the base classes in io.quorate.sim.fixture. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>test-jar</id>
            <phase>compile</phase>
            <goals>
              <goal>test-jar</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>banned</id>
            <phase>validate</phase>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <bannedDependencies>
                  <message>quorate-sim knows only quorate-core, the test kit and the test libraries.</message>
                  <excludes>
                    <exclude>io.grpc:*:*:*:compile</exclude>
                    <exclude>io.grpc:*:*:*:runtime</exclude>
                    <exclude>com.google.protobuf:*:*:*:compile</exclude>
                    <exclude>com.google.protobuf:*:*:*:runtime</exclude>
                    <exclude>org.rocksdb:*:*:*:compile</exclude>
                    <exclude>org.rocksdb:*:*:*:runtime</exclude>
                    <exclude>com.google.inject:*:*:*:compile</exclude>
                    <exclude>com.google.inject:*:*:*:runtime</exclude>
                    <exclude>software.amazon.awssdk:*:*:*:compile</exclude>
                    <exclude>software.amazon.awssdk:*:*:*:runtime</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
