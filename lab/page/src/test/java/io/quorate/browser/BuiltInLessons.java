// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The lessons that ship with the lab. */
final class BuiltInLessons {
  private static final Path SOURCES = Path.of(System.getProperty("quorate.root"), "lab/page/src");
  static final Path LESSONS = SOURCES.resolve("main/web/lessons");
  static final Path RESOURCES = SOURCES.resolve("test/resources");

  private BuiltInLessons() {}

  static List<String> names() {
    return read(LESSONS.resolve("list.txt")).lines().filter(line -> !line.startsWith("#")).toList();
  }

  static Lesson lesson(String name) {
    return Lesson.parse(read(LESSONS.resolve(name + ".txt")));
  }

  /** Returns the contents of a lesson file from an earlier release. */
  static String released(String name) {
    return read(RESOURCES.resolve("released/" + name + ".txt"));
  }

  static Map<String, ScenarioRecording> record(Lesson lesson) {
    Map<String, ScenarioRecording> runs = new LinkedHashMap<>();
    lesson.protocols().forEach(each -> runs.put(each, ScenarioRecording.of(each, lesson.script())));
    return runs;
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
