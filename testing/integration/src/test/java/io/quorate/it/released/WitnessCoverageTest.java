// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.quorate.api.error.CommandRejected;
import io.quorate.core.apply.SeededRandom;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fails if {@code apply} can obtain a value that {@code released/witness} does not use. */
@Tag("full")
@Tag("essential")
class WitnessCoverageTest {
  private static final String ADVICE =
      "unused in released/witness. Use them in the WitnessN class of the next release";

  private static final Set<String> NOT_FOR_APPLY =
      Set.of(
          // The application implements these.
          "StateMachine",
          "TypedStateMachine",
          "RocksStateMachine",
          "SnapshotSource",
          "QueryView",
          "Visitor",
          "Decoder",
          // Effect handlers, queries, clients and Quorate itself use these.
          "Attempt",
          "EffectHandler",
          "EffectOptions",
          "GivenUp",
          "PendingEffect",
          "RetryLaterException",
          "QueryContext",
          "Codecs",
          "StateMachineLayouts",
          "StateMachineNames",
          "RocksEngine");

  private static JavaClasses program;

  @BeforeAll
  static void compile(@TempDir Path classes) throws IOException {
    ReleaseArtifacts.compile("witness", classes);
    program = new ClassFileImporter().importPath(classes);
  }

  @Test
  void callsEveryMethod() {
    List<String> called =
        program.stream()
            .flatMap(type -> type.getMethodCallsFromSelf().stream())
            .map(call -> call.getTarget().getFullName())
            .toList();
    Stream<JavaClass> api =
        Stream.concat(
            classesOf("io.quorate.api.statemachine", "io.quorate.api.effect", "io.quorate.rocksdb"),
            new ClassFileImporter()
                .importClasses(CommandRejected.class, SeededRandom.class).stream());

    List<String> methods =
        api.filter(type -> type.getModifiers().contains(JavaModifier.PUBLIC))
            .filter(type -> !NOT_FOR_APPLY.contains(type.getSimpleName()))
            .flatMap(type -> type.getMethods().stream())
            .filter(method -> method.getModifiers().contains(JavaModifier.PUBLIC))
            .map(method -> method.getFullName())
            .filter(name ->
                !name.matches(
                    ".*\\.(equals|hashCode|toString|RocksState.(open|view)|SeededRandom.of)\\(.*"))
            .map(
                name -> name.replace(SeededRandom.class.getName(), RandomGenerator.class.getName()))
            .toList();

    assertThat(methods).contains("io.quorate.rocksdb.RocksState.digest()");
    assertThat(methods.stream().filter(name -> !called.contains(name))).as(ADVICE).isEmpty();
  }

  @Test
  void encodesEverySupportedType() {
    List<String> encoded =
        program.stream()
            .filter(JavaClass::isRecord)
            .flatMap(type -> type.getFields().stream())
            .map(field -> field.getRawType().getName())
            .toList();

    List<String> supported =
        classesOf("io.quorate.api.cbor")
            // It describes the types that the other classes support, and encodes nothing.
            .filter(type -> !type.getSimpleName().equals("LayoutFactory"))
            .flatMap(type -> type.getReferencedClassObjects().stream())
            .map(literal -> literal.getValue().getName())
            .filter(name -> name.startsWith("java.") && !name.startsWith("java.lang."))
            .toList();

    assertThat(supported).contains("java.util.UUID");
    assertThat(supported.stream().filter(name -> !encoded.contains(name))).as(ADVICE).isEmpty();
  }

  private static Stream<JavaClass> classesOf(String... packages) {
    return new ClassFileImporter()
            .withImportOption(
                location -> !location.contains("test-classes") && !location.contains("-tests.jar"))
            .importPackages(packages)
            .stream()
            .filter(type -> List.of(packages).contains(type.getPackageName()));
  }
}
