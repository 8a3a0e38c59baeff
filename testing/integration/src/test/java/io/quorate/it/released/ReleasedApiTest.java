// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.it.architecture.ApiBoundary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that programs written for a release still compile and link with the current classes. */
class ReleasedApiTest {
  /**
   * The only accepted incompatible change, which is listed in the changelog: {@code QuorateModule}
   * no longer extends {@code PrivateModule}. As a private module, it could not provide the log
   * without breaking programs that bind the log themselves.
   */
  private static final List<String> ACCEPTED =
      List.of(
          "io.quorate.node.QuorateModule lost: is a subtype of com.google.inject.PrivateModule",
          "io.quorate.node.QuorateModule lost: protected void configure()");

  static List<Path> releases() throws IOException {
    return ReleaseArtifacts.names().stream()
        .map(name -> ReleaseArtifacts.directory(name).resolve("api.txt"))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("releases")
  void everyReleasedSignatureIsKept(Path api) throws IOException {
    Map<String, List<String>> types = read(api);
    List<String> broken = new ArrayList<>();

    types.forEach((name, recorded) -> {
      try {
        ApiSignatures.breakingChanges(recorded, ApiSignatures.load(name))
            .forEach(change -> broken.add(name + " " + change));
      } catch (ClassNotFoundException e) {
        broken.add(name + " was removed");
      }
    });

    assertThat(types)
        .containsKeys(
            "io.quorate.api.Session",
            "io.quorate.sim.scenario.Scenario",
            "io.quorate.sim.cluster.SimNode");
    broken.removeAll(ACCEPTED);
    assertThat(broken).as("incompatible changes since " + api).isEmpty();
  }

  @Test
  void stableSignaturesReachNoNewInternalType() throws IOException, ClassNotFoundException {
    assertThat(newInternalTypes(ApiSignatures.typesIn(releases())))
        .as("internal types that the next release would freeze. Remove them from public signatures")
        .isEmpty();
  }

  @Test
  void reportsANewInternalTypeInTheSpi() throws IOException, ClassNotFoundException {
    String exposed = "io.quorate.core.client.ExpectedHistory";
    Set<String> released = ApiSignatures.typesIn(releases());
    released.removeIf(name -> name.startsWith(exposed));

    assertThat(newInternalTypes(released)).contains(exposed);
  }

  private static List<String> newInternalTypes(Set<String> released)
      throws IOException, ClassNotFoundException {
    ApiBoundary boundary = ApiBoundary.ofProduct();
    Set<String> allowed = new HashSet<>(released);
    allowed.addAll(boundary.apiTypes());
    allowed.addAll(boundary.spiTypes());
    return ApiSignatures.stableTypes(boundary, released).stream()
        .filter(type -> !allowed.contains(type.getNestHost().getName()))
        .map(Class::getName)
        .filter(name -> !released.contains(name))
        .toList();
  }

  /**
   * The first two releases were recorded without their record components, so a later release must
   * cover all of their records.
   */
  @Test
  void componentsOfEveryReleasedRecordAreRecorded() throws IOException {
    Map<String, List<String>> types = new TreeMap<>();
    for (Path api : releases()) {
      read(api)
          .forEach(
              (name, lines) -> types.computeIfAbsent(name, key -> new ArrayList<>()).addAll(lines));
    }
    types.values().removeIf(lines -> !lines.contains("is a subtype of Record"));

    assertThat(types)
        .isNotEmpty()
        .allSatisfy((name, lines) ->
            assertThat(lines).as(name).anyMatch(line -> line.startsWith("has the components")));
  }

  private static Map<String, List<String>> read(Path api) throws IOException {
    Map<String, List<String>> types = new TreeMap<>();
    List<String> current = new ArrayList<>();
    for (String line : Files.readAllLines(api)) {
      if (line.startsWith(ApiSignatures.INDENT)) {
        current.add(line.strip());
      } else {
        current = new ArrayList<>();
        types.put(line, current);
      }
    }
    return types;
  }

  @Test
  void recordsEveryTypeThatPublicSignaturesReach() {
    assertThat(ApiSignatures.closure(List.of(SignatureFixtures.Root.class)))
        .containsExactly(
            SignatureFixtures.Bound.class,
            SignatureFixtures.Case.class,
            SignatureFixtures.Element.class,
            SignatureFixtures.Parent.class,
            SignatureFixtures.Root.class);
  }

  @Test
  void reportsChangedMethodsAndNewAbstractOnes() {
    assertThat(changes(SignatureFixtures.Store.class, SignatureFixtures.BrokenStore.class))
        .containsExactlyInAnyOrder(
            "lost: abstract java.util.List<String> keys()",
            "lost: void flush()",
            "breaks subtypes with: abstract java.util.List<Long> keys()",
            "breaks subtypes with: abstract void run()");
  }

  @Test
  void acceptsDefaultMethodsAndMethodsMovedToASupertype() {
    assertThat(changes(SignatureFixtures.Store.class, SignatureFixtures.CompatibleStore.class))
        .isEmpty();
  }

  @Test
  void reportsAClassThatBecameFinalOrLostAConstructorOrSupertype() {
    assertThat(changes(SignatureFixtures.Options.class, SignatureFixtures.BrokenOptions.class))
        .containsExactlyInAnyOrder(
            "lost: can be implemented or extended",
            "lost: can be instantiated",
            "lost: is a subtype of Cloneable",
            "lost: new()",
            "lost: protected int limit");
  }

  @ParameterizedTest
  @ValueSource(
      classes = {SignatureFixtures.ExtendedRange.class, SignatureFixtures.ReorderedRange.class})
  void reportsChangedRecordComponents(Class<?> changed) {
    assertThat(changes(SignatureFixtures.Range.class, changed))
        .containsExactly("lost: has the components (int from, int to)");
  }

  private static List<String> changes(Class<?> before, Class<?> after) {
    return ApiSignatures.breakingChanges(ApiSignatures.describe(before), after);
  }
}
