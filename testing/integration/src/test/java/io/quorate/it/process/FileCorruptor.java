// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.disk.InspectionPrinter;
import io.quorate.disk.LogInspector;
import io.quorate.disk.LogStorageType;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Corrupts the files of a stopped replica. */
final class FileCorruptor {
  private FileCorruptor() {}

  /** Flips bits in up to eight bytes, starting at the given offset. */
  static void flipBits(Path file, long at) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    for (int i = 0; i < 8 && at + i >= 0 && at + i < bytes.length; i++) {
      bytes[(int) at + i] ^= 0x5a;
    }
    Files.write(file, bytes);
  }

  /** Returns the files with this suffix, and asserts that there is at least one. */
  static List<Path> files(Path directory, String suffix) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      List<Path> found =
          files
              .filter(file -> file.toString().endsWith(suffix) && Files.isRegularFile(file))
              .toList();
      assertThat(found).isNotEmpty();
      return found;
    }
  }

  /** Corrupts the named part of a data directory. */
  static void damage(Path data, LogStorageType kind, String what) throws IOException {
    Path log = data.resolve("log");
    String suffix = kind == LogStorageType.ROCKSDB ? ".log" : ".segment";
    switch (what) {
      case "middle of log" -> {
        for (Path file : files(log, suffix)) {
          flipBits(file, usedBytes(file) / 2);
        }
      }
      case "end of log" -> {
        for (Path file : files(log, suffix)) {
          flipBits(file, usedBytes(file) - 8);
        }
      }
      case "marker", "identity" -> flipBits(data.resolve(what), Files.size(data.resolve(what)) / 4);
      case "log files" -> {
        if (kind == LogStorageType.ROCKSDB) {
          for (Path file : files(log, "")) {
            if (String.valueOf(file.getFileName()).startsWith("MANIFEST")) {
              flipBits(file, Files.size(file) / 2);
            }
          }
        } else {
          for (Path file : files(log, suffix)) {
            Files.delete(file);
          }
        }
      }
      default -> throw new IllegalArgumentException(what);
    }
  }

  /** Returns the length of a file without trailing zeros, since segments are preallocated. */
  private static long usedBytes(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    int suffix = bytes.length;
    while (suffix > 0 && bytes[suffix - 1] == 0) {
      suffix--;
    }
    return suffix;
  }

  /** Corrupts log entries, but leaves the redundant copies of their headers intact. */
  static void corruptEntries(Path data, LogStorageType kind) throws IOException {
    Path largest = null;
    for (Path file :
        files(data.resolve("log"), kind == LogStorageType.ROCKSDB ? ".sst" : ".segment")) {
      largest = largest == null || Files.size(file) > Files.size(largest) ? file : largest;
    }
    assertThat(inspectionVerdict(data)).startsWith("sound");
    long at = usedBytes(largest) / 3;
    flipBits(largest, at);
    while (inspectionVerdict(data).startsWith("sound")) {
      // The corruption did not affect any log entry, so undo it and try another offset.
      flipBits(largest, at);
      at += 100;
      flipBits(largest, at);
    }
    assertThat(inspectionVerdict(data)).startsWith("damaged");
  }

  /** Returns the full output of {@code admin inspect}. */
  static String inspectionOutput(Path data) {
    StringWriter text = new StringWriter();
    var _ = LogInspector.inspect(data, new InspectionPrinter(new PrintWriter(text, true)));
    return text.toString();
  }

  /** Returns the verdict of {@code admin inspect}. */
  static String inspectionVerdict(Path data) {
    InspectionPrinter silentPrinter = new InspectionPrinter(new PrintWriter(Writer.nullWriter()));
    return LogInspector.inspect(data, silentPrinter).text();
  }
}
