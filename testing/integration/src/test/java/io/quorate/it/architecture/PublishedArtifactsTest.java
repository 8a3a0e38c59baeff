// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.mutant.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks the BOM, Javadoc, module names and POM metadata of the published artifacts. */
final class PublishedArtifactsTest {
  private static final Set<String> PROGRAMS =
      Set.of(
          "quorate-bom",
          "quorate-samples",
          "quorate-sample-spring-boot",
          "quorate-sample-checks",
          "teaching-raft",
          "quorate-bench",
          "quorate-browser-shims",
          "quorate-browser",
          "quorate-cli",
          "quorate-it");

  private static final Path ROOT = SourceTree.root();

  private static List<String> readTagValues(Path pom, String tag) throws IOException {
    return Pattern.compile("<" + tag + ">([^<]+)</" + tag + ">")
        .matcher(Files.readString(pom))
        .results()
        .map(found -> found.group(1))
        .toList();
  }

  @Test
  void bomListsEveryLibraryWithProjectVersion() throws IOException {
    List<String> libraries = new ArrayList<>();
    for (Path module : SourceTree.modules()) {
      libraries.add(readTagValues(module.resolve("pom.xml"), "name").getFirst());
    }
    libraries.removeAll(PROGRAMS);
    assertThat(libraries).contains("quorate-node", "quorate-storage-disk");
    Path bom = ROOT.resolve("build/bom/pom.xml");
    assertThat(readTagValues(bom, "artifactId")).containsAll(libraries).contains("quorate-bom");
    assertThat(readTagValues(bom, "version").get(0))
        .isEqualTo(readTagValues(ROOT.resolve("pom.xml"), "version").get(0));
  }

  /** The standalone samples name the version that they depend on, as any application does. */
  @Test
  void theVersionIsSetInOnePlace() throws IOException {
    String version =
        Files.readAllLines(ROOT.resolve(".mvn/maven.config")).getFirst().replace("-Drevision=", "");
    for (Path module : SourceTree.modules()) {
      String pom = Files.readString(module.resolve("pom.xml"));
      if (module.getParent().equals(ROOT.resolve("samples"))) {
        assertThat(pom).contains("version>" + version + "<");
      } else {
        assertThat(pom).contains("<version>${revision}<").doesNotContain(version);
      }
    }
  }

  @Test
  void theJavadocIncludesExactlyTheApiAndSpiPackages() throws IOException {
    ApiBoundary boundary = ApiBoundary.ofProduct();
    List<String> published = new ArrayList<>(boundary.apiPackages());
    published.addAll(boundary.spi());
    assertThat(readTagValues(ROOT.resolve("pom.xml"), "sourceFileInclude"))
        .map(include -> include.replaceFirst("(/\\*)?\\.java", "").replace('/', '.'))
        .containsExactlyInAnyOrderElementsOf(published);
  }

  /** Two jars on the module path must not have the same module name or contain the same package. */
  @Test
  void modulesHaveStableNamesAndShareNoPackage() throws IOException {
    List<String> names = new ArrayList<>();
    List<Path> packages = new ArrayList<>();
    for (Path module : SourceTree.modules()) {
      Path sources = module.resolve("src/main/java");
      if (!PROGRAMS.contains(readTagValues(module.resolve("pom.xml"), "name").getFirst())) {
        names.add(readTagValues(module.resolve("pom.xml"), "module.name").getFirst());
        PackageInfoChecker.packages(sources).map(sources::relativize).forEach(packages::add);
      }
    }
    assertThat(packages).isNotEmpty().doesNotHaveDuplicates();
    assertThat(names).doesNotHaveDuplicates();
    assertThat(Files.readString(ROOT.resolve("docs/using/packaging.md")))
        .contains(names.stream().map(name -> "`" + name + "` |").toList());
  }

  /** Maven Central requires both a name and a description. */
  @Test
  void everyModuleHasANameAndADescription() throws IOException {
    for (Path module : SourceTree.modules()) {
      Path pom = module.resolve("pom.xml");
      assertThat(readTagValues(pom, "artifactId"))
          .as("%s", pom)
          .contains(readTagValues(pom, "name").getFirst());
      assertThat(readTagValues(pom, "description")).as("%s", pom).hasSize(1);
    }
  }
}
