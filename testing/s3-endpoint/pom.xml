<?xml version="1.0" encoding="UTF-8"?>
<!-- This development and test server is a separate module, to keep it off the class
     path of applications that only use the S3 backend. -->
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

  <artifactId>quorate-s3-endpoint</artifactId>
  <name>quorate-s3-endpoint</name>
  <description>A small S3 server for development and tests.</description>

  <properties>
    <module.name>io.quorate.s3.endpoint</module.name>
  </properties>

  <dependencies>
    <!-- Provides the on-disk layout of objects. -->
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-backend-s3</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.guava</groupId>
      <artifactId>guava</artifactId>
    </dependency>
    <!-- Provides the object store contract tests. -->
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-sim</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
