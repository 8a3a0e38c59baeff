<?xml version="1.0" encoding="UTF-8"?>
<!-- A module of its own: a server for development and tests, which nobody should find on the class
     path of a program that only uses the S3 backend. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>quorate-s3-endpoint</artifactId>
  <name>quorate-s3-endpoint</name>
  <description>A small S3 server for development and tests.</description>

  <properties>
    <module.name>io.quorate.s3.endpoint</module.name>
  </properties>

  <dependencies>
    <!-- The files of objects in a folder, which it serves. -->
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-backend-s3</artifactId>
    </dependency>
    <!-- The contract of object stores, which it must keep. -->
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-sim</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
