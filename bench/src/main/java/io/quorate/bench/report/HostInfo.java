// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import io.quorate.bench.ClassLoaders;
import io.quorate.bench.StoredValues.OmitEmpty;
import io.quorate.bench.StoredValues.OmitNull;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The hardware and software that a comparison ran on. */
record HostInfo(
    int cores,
    @OmitNull @Nullable String cpu,
    @OmitEmpty long memoryBytes,
    long heapBytesMax,
    String os,
    String architecture,
    String java) {
  private static final Path CPUS = Path.of("/proc/cpuinfo");
  private static final Pattern MODEL = Pattern.compile("(?m)^model name\\s*:\\s*(.+)$");

  /**
   * The libraries whose versions are reported. Each is mapped to one of its classes, which is used
   * to locate its jar.
   */
  private static final SortedMap<String, String> LIBRARIES =
      new TreeMap<>(
          Map.of(
              "AWS SDK for Java", "software.amazon.awssdk.services.s3.S3AsyncClient",
              "gRPC", "io.grpc.ManagedChannel",
              "HdrHistogram", "org.HdrHistogram.Histogram",
              "Netty", "io.netty.channel.Channel",
              "Quorate", "io.quorate.node.QuorateNode",
              "RocksDB", "org.rocksdb.RocksDB"));

  static HostInfo current() {
    return new HostInfo(
        Runtime.getRuntime().availableProcessors(),
        cpuModel(),
        ManagementFactory.getOperatingSystemMXBean()
                instanceof com.sun.management.OperatingSystemMXBean system
            ? system.getTotalMemorySize()
            : 0,
        Runtime.getRuntime().maxMemory(),
        System.getProperty("os.name") + " " + System.getProperty("os.version"),
        System.getProperty("os.arch"),
        System.getProperty("java.vm.name") + " " + System.getProperty("java.version"));
  }

  boolean hasSameHardware(HostInfo other) {
    return cores == other.cores
        && Objects.equals(cpu, other.cpu)
        && memoryBytes == other.memoryBytes;
  }

  private static @Nullable String cpuModel() {
    try {
      Matcher model = MODEL.matcher(Files.readString(CPUS));
      return model.find() ? model.group(1).strip() : null;
    } catch (IOException e) {
      return null; // This file exists only on Linux.
    }
  }

  /** Returns the versions of the available libraries, taken from their jar names. */
  static Map<String, String> versions() {
    Map<String, String> versions = new TreeMap<>();
    LIBRARIES.forEach((name, type) -> {
      try {
        Class<?> found = Class.forName(type, false, HostInfo.class.getClassLoader());
        versions.put(name, ClassLoaders.versionOf(found).orElse("(development)"));
      } catch (ClassNotFoundException e) {
        // The library is not on the class path.
      }
    });
    return versions;
  }
}
