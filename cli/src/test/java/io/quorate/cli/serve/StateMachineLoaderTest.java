// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.statemachine.StateMachine;
import io.quorate.sim.contract.EchoStateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
final class StateMachineLoaderTest {
  @TempDir private static Path jars;

  /** Packages a state machine and three unusable classes as one jar. */
  @BeforeAll
  static void buildJar(@TempDir Path classes) throws IOException {
    String base = " extends " + EchoStateMachine.class.getName();
    Map<String, String> sources =
        Map.of(
            "Echo",
            base + " {}",
            "Plain",
            " {}",
            "Closed",
            base + " { private Closed() {} }",
            "Broken",
            base + " { public Broken() { throw new IllegalStateException(\"no licence\"); } }");
    List<String> arguments = new ArrayList<>(List.of("-proc:none", "-d", classes.toString()));
    for (var source : sources.entrySet()) {
      String code = "package example; public class " + source.getKey() + source.getValue();
      arguments.add(Files.writeString(classes.resolve(source.getKey() + ".java"), code).toString());
    }
    runTool("javac", arguments.toArray(String[]::new));
    runTool("jar", "cf", jars.resolve("a.jar").toString(), "-C", classes.toString(), "example");
  }

  private static void runTool(String name, String... arguments) {
    assertThat(ToolProvider.findFirst(name).orElseThrow().run(System.out, System.err, arguments))
        .isZero();
  }

  private static StateMachine load(String name, Object place) {
    return MachineOptions.load(name, place.toString()).createTemporary();
  }

  @Test
  void loadsClassFromJar() {
    assertThat(List.of(jars, jars.resolve("a.jar")))
        .allSatisfy(
            place -> assertThat(load("example.Echo", place).name()).isEqualTo("example.Echo"));
  }

  @Test
  void reportsLoadErrors() {
    assertThatThrownBy(() -> load("example.Echo", ""))
        .hasMessageStartingWith("--machine: cannot find class example.Echo. Pass its jar");
    assertThatThrownBy(() -> load("Plain", jars))
        .hasMessageContainingAll(
            "cannot find class Plain in " + jars, "Use the fully qualified name");
    assertThatThrownBy(() -> load("example.Echo", "nowhere.jar"))
        .hasMessage("--jars: cannot find nowhere.jar");
    assertThatThrownBy(() -> load("example.Plain", jars))
        .hasMessageContaining("example.Plain does not implement");
    assertThatThrownBy(() -> load("example.Closed", jars))
        .hasMessageContaining("a public constructor that takes no arguments");
    assertThatThrownBy(() -> load("example.Broken", jars))
        .hasMessageContainingAll("cannot be instantiated", "no licence");
  }
}
