// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.statemachine.StateMachine;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
final class StateMachineLoaderTest {
  private static final String SERVICE =
      """
      package example;
      public class %s %s {
        %s
        public byte[] apply(byte[] command, io.quorate.api.statemachine.ApplyContext context) {
          return command;
        }
        public io.quorate.api.statemachine.SnapshotSource capture() { return out -> {}; }
        public void restore(java.io.InputStream in, int version) {}
      }
      """;

  @TempDir private Path tempDir;

  /** Compiles one class and packages it as a jar. */
  private void buildJar(String name, String kind, String constructor) throws IOException {
    Path source = Files.createDirectories(tempDir.resolve("src/example")).resolve(name + ".java");
    Files.writeString(source, SERVICE.formatted(name, kind, constructor));
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    String classPath = System.getProperty("java.class.path");
    Path classes = Files.createDirectories(tempDir.resolve("classes"));
    int failed =
        compiler.run(
            null, null, null, "-proc:none", "-cp", classPath, "-d", classes + "", source + "");
    assertThat(failed).isZero();
    Path jars = Files.createDirectories(tempDir.resolve("jars"));
    try (OutputStream file = Files.newOutputStream(jars.resolve(name + ".jar"));
        JarOutputStream jar = new JarOutputStream(file)) {
      jar.putNextEntry(new JarEntry("example/" + name + ".class"));
      Files.copy(classes.resolve("example/" + name + ".class"), jar);
    }
  }

  private String jars() {
    return tempDir.resolve("jars").toString();
  }

  @Test
  void loadsClassFromJar() throws IOException {
    buildJar("Echo", "implements io.quorate.api.statemachine.StateMachine", "");
    for (String places : List.of(jars(), jars() + File.separator + "Echo.jar")) {
      StateMachine machine = StateMachineLoader.load("example.Echo", places);
      assertThat(machine.name()).isEqualTo("example.Echo");
    }
  }

  @Test
  void reportsLoadErrors() throws IOException {
    buildJar("Plain", "", "");
    buildJar(
        "Closed", "implements io.quorate.api.statemachine.StateMachine", "private Closed() {}");
    buildJar(
        "Broken",
        "implements io.quorate.api.statemachine.StateMachine",
        "public Broken() { throw new IllegalStateException(\"no licence\"); }");
    assertThatThrownBy(() -> StateMachineLoader.load("example.Echo", ""))
        .hasMessageStartingWith("--machine: cannot find class example.Echo. Pass its jar");
    assertThatThrownBy(() -> StateMachineLoader.load("Plain", jars()))
        .hasMessageContaining("cannot find class Plain in " + jars())
        .hasMessageContaining("Use the fully qualified name");
    assertThatThrownBy(() -> StateMachineLoader.load("example.Echo", "nowhere.jar"))
        .hasMessage("--jars: cannot find nowhere.jar");
    assertThatThrownBy(() -> StateMachineLoader.load("example.Plain", jars()))
        .hasMessageContaining("example.Plain does not implement");
    assertThatThrownBy(() -> StateMachineLoader.load("example.Closed", jars()))
        .hasMessageContaining("a public no-argument constructor");
    assertThatThrownBy(() -> StateMachineLoader.load("example.Broken", jars()))
        .hasMessageContaining("cannot be instantiated")
        .hasMessageContaining("no licence");
  }
}
