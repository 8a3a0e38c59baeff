// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the detection of full disks. The tests use child processes, because the language of system
 * error messages cannot be changed in a running JVM.
 */
@Tag("full")
@EnabledOnOs(OS.LINUX)
final class OperatingSystemTest {
  /** Writes to a file, and prints the error and its classification. */
  static final class WriteFile {
    private WriteFile() {}

    public static void main(String[] args) {
      try (RandomAccessFile file = new RandomAccessFile(args[0], "rw")) {
        file.write(0);
      } catch (IOException e) {
        System.out.println(
            e + " full=" + OperatingSystem.isDiskFull(String.valueOf(e.getMessage())));
      }
    }
  }

  private static String write(String file, String language) throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    ProcessBuilder builder =
        new ProcessBuilder(
            java, "-cp", System.getProperty("java.class.path"), WriteFile.class.getName(), file);
    builder.environment().putAll(Map.of("LC_ALL", "C.UTF-8", "LANGUAGE", language));
    Process process = builder.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }

  @ParameterizedTest
  @ValueSource(strings = {"de", "ja"})
  void recognizesFullDiskInOtherLanguages(String language) throws Exception {
    String output = write("/dev/full", language);

    assumeFalse(output.contains("No space left"), "the C library has no translations");
    assertThat(output).contains("full=true");
  }

  @Test
  void otherErrorsDoNotIndicateFullDisk() throws Exception {
    assertThat(write(".", "de")).contains("full=false");
  }
}
