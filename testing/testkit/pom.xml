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

  <artifactId>quorate-testkit</artifactId>
  <name>quorate-testkit</name>
  <description>Test kit: deterministic simulation of state machines and protocols, and history checkers.</description>

  <properties>
    <module.name>io.quorate.testkit</module.name>
    <!-- Simulated clients and checkers attach callbacks to futures and ignore the returned stages.
         -->
    <errorprone.off.module>-Xep:FutureReturnValueIgnored:OFF</errorprone.off.module>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-core</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- testing/sim needs the test jar in the compile phase; see its pom for the reason.
           -->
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
      <!-- testing/sim runs its suites on the toy protocol of these tests. -->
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
                  <message>quorate-testkit knows only quorate-core: it must fit beside whatever a project tests with.</message>
                  <excludes>
                    <exclude>org.junit.*:*:*:*:compile</exclude>
                    <exclude>org.assertj:*:*:*:compile</exclude>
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
