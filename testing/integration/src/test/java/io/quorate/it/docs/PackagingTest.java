// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Bytes;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.TestProcess;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the getting-started program on the module path and from one merged jar, without Maven. */
@Tag("full")
final class PackagingTest {
  private static final String PAGE = "docs/using/packaging.md";

  /** Selects the program's third-party dependencies from the class path of the tests. */
  private static final Pattern LIBRARY =
      Pattern.compile(
          "/(io/grpc|io/perfmark|com/google|com/typesafe|commons-io|jakarta/inject|aopalliance|org/jctools|slf4j-api)/");

  @TempDir private Path directory;
  private final List<String> jars = new ArrayList<>();

  @BeforeEach
  void buildJars() throws Exception {
    Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(LIBRARY.asPredicate())
        .forEach(jars::add);
    for (String name : List.of("api", "core", "node", "raft", "grpc", "disk")) {
      String module = "io.quorate." + name;
      Class<?> info = Class.forName(module + ".package-info");
      Path built = Path.of(info.getProtectionDomain().getCodeSource().getLocation().toURI());
      // Before Maven's package phase, only class directories exist, so package them as jars here.
      jars.add(Files.isDirectory(built) ? createJar(module, built) : built.toString());
    }
    String program =
        DocumentationFiles.codeBlock(DocumentationFiles.GETTING_STARTED, "class Accounts")
            .replace(":7301", ":" + FreePorts.nextPort());
    Path source =
        Files.writeString(directory.resolve("Accounts.java"), "package example;" + program);
    Path descriptor =
        Files.writeString(
            directory.resolve("module-info.java"), DocumentationFiles.codeBlock(PAGE, "requires"));
    Path classes = directory.resolve("classes");
    runTool(
        "javac", "-p", String.join(File.pathSeparator, jars), "-d", classes, source, descriptor);
    jars.add(createJar("example", classes));
  }

  @Test
  void runsOnTheModulePath() throws Exception {
    String[] command = DocumentationFiles.codeBlock(PAGE, "java -p ").strip().split(" ");
    command[2] = String.join(File.pathSeparator, jars);

    assertThat(run(command)).contains("ann has -200, ben 200");
  }

  @Test
  void runsFromOneJarWithMergedServiceFiles() throws Exception {
    Map<String, byte[]> files = new TreeMap<>();
    for (String jar : jars) {
      try (ZipFile zip = new ZipFile(jar)) {
        for (ZipEntry entry : zip.stream().filter(each -> !each.isDirectory()).toList()) {
          boolean service = entry.getName().startsWith("META-INF/services/");
          files.merge(
              entry.getName(),
              zip.getInputStream(entry).readAllBytes(),
              (first, next) -> service ? Bytes.concat(first, new byte[] {'\n'}, next) : first);
        }
      }
    }
    try (var out = new ZipOutputStream(Files.newOutputStream(directory.resolve("all.jar")))) {
      out.setLevel(0);
      for (var file : files.entrySet()) {
        out.putNextEntry(new ZipEntry(file.getKey()));
        out.write(file.getValue());
      }
    }

    assertThat(run("java", "-cp", "all.jar", "example.Accounts")).contains("ann has -200, ben 200");
  }

  private String createJar(String module, Path classes) {
    Path jar = directory.resolve(module + ".jar");
    runTool("jar", "c0f", jar, "-C", classes, ".");
    return jar.toString();
  }

  private static void runTool(String name, Object... arguments) {
    String[] words = Stream.of(arguments).map(Object::toString).toArray(String[]::new);
    assertThat(ToolProvider.findFirst(name).orElseThrow().run(System.out, System.err, words))
        .isZero();
  }

  private String run(String... command) {
    return TestProcess.jdkTool(command[0], Arrays.copyOfRange(command, 1, command.length))
        .directory(directory)
        .run();
  }
}
