<?xml version="1.0" encoding="UTF-8"?>
<!-- Used only to download S3Proxy and its dependencies. No Quorate module depends on it. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.quorate.it</groupId>
  <artifactId>stock-s3proxy</artifactId>
  <version>0</version>
  <packaging>pom</packaging>

  <!-- S3Proxy does not start with the older version that it depends on transitively. -->
  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>com.fasterxml.jackson.core</groupId>
        <artifactId>jackson-annotations</artifactId>
        <version>2.22</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.gaul</groupId>
      <artifactId>s3proxy</artifactId>
      <version>4.1.0</version>
    </dependency>
  </dependencies>
</project>
