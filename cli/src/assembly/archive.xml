<?xml version="1.0" encoding="UTF-8"?>
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>archive</id>
  <formats>
    <format>tar.gz</format>
  </formats>
  <baseDirectory>quorate-${project.version}</baseDirectory>
  <files>
    <file>
      <source>${root.dir}/quorate</source>
      <fileMode>0755</fileMode>
    </file>
    <file>
      <source>${root.dir}/LICENSE</source>
    </file>
    <!-- The launcher recognizes an unpacked archive by this file. -->
    <file>
      <source>${root.dir}/build/jdk.sh</source>
      <outputDirectory>lib</outputDirectory>
    </file>
  </files>
  <fileSets>
    <fileSet>
      <directory>${project.basedir}/src/dist</directory>
      <outputDirectory>.</outputDirectory>
    </fileSet>
    <!-- "quorate exercise new" derives the exercise from this sample. -->
    <fileSet>
      <directory>${root.dir}/samples/teaching-raft</directory>
      <outputDirectory>samples/teaching-raft</outputDirectory>
      <excludes>
        <exclude>target/**</exclude>
      </excludes>
    </fileSet>
    <fileSet>
      <directory>${root.dir}/transport-grpc/src/main/protobuf</directory>
      <outputDirectory>proto</outputDirectory>
      <includes>
        <include>quorate/v1/log.proto</include>
        <include>quorate/v1/kv.proto</include>
        <include>quorate/v1/locks.proto</include>
      </includes>
    </fileSet>
    <fileSet>
      <directory>${root.dir}/samples/python</directory>
      <outputDirectory>proto</outputDirectory>
      <includes>
        <include>counter.py</include>
      </includes>
    </fileSet>
    <!-- The lab profile builds the page before this module. -->
    <fileSet>
      <directory>${root.dir}/${archive.lab}</directory>
      <outputDirectory>lab</outputDirectory>
    </fileSet>
    <fileSet>
      <directory>${dist.lib}</directory>
      <outputDirectory>lib</outputDirectory>
    </fileSet>
    <fileSet>
      <directory>${dist.peers}</directory>
      <outputDirectory>peers</outputDirectory>
    </fileSet>
  </fileSets>
</assembly>
