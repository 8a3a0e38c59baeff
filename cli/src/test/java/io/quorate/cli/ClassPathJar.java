// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli;

import io.quorate.bench.ClassLoaders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;

/** Stands in for the jars of a distribution. */
public final class ClassPathJar {
  private ClassPathJar() {}

  /** Writes an empty jar whose manifest refers to the classes under test. */
  public static void write(Path jar) throws IOException {
    String classPath =
        ClassLoaders.urlsOf(System.getProperty("java.class.path")).stream()
            .map(Object::toString)
            .collect(Collectors.joining(" "));
    var manifest = new Manifest();
    manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
    manifest.getMainAttributes().putValue("Class-Path", classPath);
    new JarOutputStream(Files.newOutputStream(jar), manifest).close();
  }
}
