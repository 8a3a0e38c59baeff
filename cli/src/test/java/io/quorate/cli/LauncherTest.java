// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.sim.local.TestProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the {@code ./quorate} script in a minimal source tree. Most tests use fake JDKs that print
 * their arguments.
 */
@Tag("full")
@Tag("essential")
final class LauncherTest {

  private static final Instant BUILT = Instant.parse("2026-01-01T00:00:00Z");

  @TempDir private Path tempDir;
  private Path tree;
  private Path home;

  /** The JDK on the PATH. */
  private Path jdk;

  /** The first directory on the PATH. It contains a {@code java} symlink that points to a JDK. */
  private Path bin;

  private final Map<String, String> environment = new TreeMap<>();

  /** Creates the source tree under a path that contains a space. */
  @BeforeEach
  void createSourceTree() throws IOException {
    tempDir = tempDir.toRealPath();
    tree = Files.createDirectories(tempDir.resolve("source tree"));
    home = Files.createDirectories(tempDir.resolve("home"));
    bin = Files.createDirectories(tempDir.resolve("bin"));
    Path root = Path.of(System.getProperty("quorate.root"));
    Files.copy(root.resolve("quorate"), tree.resolve("quorate"));
    Files.createDirectories(tree.resolve("build"));
    Path search = Files.copy(root.resolve("build/jdk.sh"), tree.resolve("build/jdk.sh"));
    Files.copy(root.resolve("build/rebuild.sh"), tree.resolve("build/rebuild.sh"));
    // Hide the JDKs that are installed on this machine.
    Files.writeString(
        search, "\nusual_folders() { folders=(\"$HOME\"/.jdks/*); }\n", StandardOpenOption.APPEND);
    Files.createDirectories(distribution().resolve("lib"));
    Files.setLastModifiedTime(Files.createFile(jar()), FileTime.from(BUILT));
    jdk = createFakeJdk("path", "25");
    addToPath(jdk);
    environment.put("HOME", home.toString());
    environment.put("PATH", bin + File.pathSeparator + System.getenv("PATH"));
    environment.put("QUORATE_BUILD", "off");
  }

  private Path distribution() {
    return tree.resolve("cli/target/quorate");
  }

  private Path jar() {
    return distribution().resolve("lib/quorate-cli-0.jar");
  }

  /** Creates a fake JDK that prints its name and then its arguments, one per line. */
  private Path createFakeJdk(String name, String version) throws IOException {
    Path jdk = tempDir.resolve(name);
    Files.createDirectories(jdk.resolve("bin"));
    writeExecutable(
        jdk.resolve("bin/java"),
        """
        #!/bin/sh
        printf '%%s\\n' '%s' "$@"
        """
            .formatted(name));
    writeExecutable(jdk.resolve("bin/javac"), "#!/bin/sh\n");
    Files.writeString(
        jdk.resolve("release"),
        "IMPLEMENTOR=\"Example\"\nJAVA_VERSION=\"%s\"\n".formatted(version));
    return jdk;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"core/src/main/A.java", "storage/disk/src/main/A.java", "lab/page/pom.xml"})
  void buildsAgainAfterAChange(String changed) throws Exception {

    environment.remove("QUORATE_BUILD");
    Path built = tempDir.resolve("built");
    writeExecutable(bin.resolve("mvn"), "#!/bin/sh\ntouch '" + built + "'\n");
    run(tree, "./quorate");
    assertThat(built).doesNotExist();

    Files.createDirectories(tree.resolve(changed).getParent());
    Files.createFile(tree.resolve(changed));
    run(tree, "./quorate");

    assertThat(built).exists();
  }

  private static void writeExecutable(Path file, String script) throws IOException {
    Files.writeString(file, script);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private void addToPath(Path jdk) throws IOException {
    Path java = bin.resolve("java");
    Files.deleteIfExists(java);
    Files.createSymbolicLink(java, bin.relativize(jdk.resolve("bin/java")));
  }

  /** The exit status and output of the launcher. */
  private record LauncherResult(int code, List<String> out, List<String> err) {
    /** Returns the arguments after the main class. */
    List<String> arguments() {
      return out.subList(out.indexOf("io.quorate.cli.Main") + 1, out.size());
    }
  }

  private LauncherResult quorate(String... arguments) throws IOException {
    return run(tempDir, tree.resolve("quorate").toString(), arguments);
  }

  private LauncherResult run(Path directory, String script, String... arguments)
      throws IOException {
    var builder = TestProcess.command(script).arguments(arguments).directory(directory);
    builder.unset("J.*_(HOME|OPTIONS)|QUORATE.*");
    environment.forEach(builder::set);
    try (TestProcess process = builder.start()) {
      process.input("");
      return new LauncherResult(
          process.awaitExit(), process.out().lines().toList(), process.err().lines().toList());
    }
  }

  @Test
  void lockKeepsTheEnvironmentForItsCommand() throws IOException {

    writeExecutable(jdk.resolve("bin/java"), "#!/bin/sh\nenv; printf '%s\\n' \"$@\"\n");
    environment.putAll(Map.of("root", "/a $(b)", "flags", "-v", "LC_ALL", "C"));
    assertThat(quorate("lock").out())
        .contains("root=/a $(b)", "flags=-v", "-Dquorate.caller.LC_ALL=C");
  }

  @Test
  void reportsMissingJdk() throws IOException {
    addToPath(createFakeJdk("jdk 17", "17.0.9"));
    LauncherResult run = quorate("--version");

    assertThat(run.code()).isEqualTo(2);
    assertThat(run.out()).isEmpty();
    assertThat(run.err())
        .containsExactly(
            "quorate: no JDK 25 or newer found. Install one, such as Temurin, and set"
                + " JAVA_HOME");
  }

  @ParameterizedTest
  @ValueSource(strings = {"17.0.9", "1.8.0_402", "24.0.2", "nonsense"})
  void skipsOutdatedJavaHome(String version) throws IOException {
    addToPath(createFakeJdk("jdk 17", "17.0.9"));
    environment.put("JAVA_HOME", createFakeJdk("old", version).toString());
    createFakeJdk("home/.jdks/a", "25.0.2");
    createFakeJdk("home/.jdks/b", "27-ea");
    createFakeJdk("home/.jdks/c", "26.0.1");

    assertThat(quorate("status").out()).first().isEqualTo("home/.jdks/b");
  }

  @Test
  void prefersJavaHomeThenPath() throws IOException {
    createFakeJdk("home/.jdks/a", "26");

    assertThat(quorate().out()).first().isEqualTo("path");
    environment.put("JAVA_HOME", createFakeJdk("java home", "25").toString());
    assertThat(quorate().out()).first().isEqualTo("java home");
    // A JRE is skipped, because it cannot compile the sources.
    Files.delete(tempDir.resolve("java home/bin/javac"));
    assertThat(quorate().out()).first().isEqualTo("path");
  }

  /** Java supports only ASCII if no locale is set, or if any of those named is not installed. */
  @ParameterizedTest
  @CsvSource({
    "C.UTF-8, LANG=, C.UTF-8",
    "C.UTF-8 de.UTF-8, LC_ALL=C LANG=de.UTF-8, C.UTF-8",
    "C.UTF-8 de.UTF-8, LANG=de.UTF-8, ''",
    "C.UTF-8, LANG=de.UTF-8, C.UTF-8",
    "C.UTF-8, LANG=C.UTF-8 LC_CTYPE=UTF-8, C.UTF-8",
    "C.UTF-8 de.latin1, LANG=de.latin1, ''",
    "C.UTF-8 de.latin1, LANG=de.latin1 LC_TIME=fr.UTF-8, de.latin1",
    "de.latin1 ja.utf8, LANG=, ja.utf8",
    "'', LANG=de.UTF-8, C.UTF-8"
  })
  void selectsAnInstalledLocale(String installed, String variables, String selected)
      throws IOException {
    writeExecutable(jdk.resolve("bin/java"), "#!/bin/sh\nprintf '%s\\n' \"$LC_ALL\"\n");
    // The fake must not run in bash, which would warn about the made-up locales.
    assumeTrue(Files.isExecutable(Path.of("/bin/dash")));
    writeExecutable(
        bin.resolve("locale"),
        """
        #!/bin/dash
        [ -n "$INSTALLED" ] || exit 127
        [ "$1" = -a ] && exec printf '%s\\n' C $INSTALLED
        for name in ${LC_ALL:-$LC_TIME ${LANG:-C} $LC_CTYPE}; do
          case " C $INSTALLED " in *" $name "*) ;; *) echo "cannot set locale" >&2 ;; esac
        done
        [ $name = C ] && echo ANSI_X3.4-1968 || echo "${name#*.}"
        """);
    environment.put("INSTALLED", installed);
    for (String variable : ("LC_ALL= LC_CTYPE= LC_TIME= " + variables).split(" ", -1)) {
      String[] parts = variable.split("=", -1);
      environment.put(parts[0], parts[1]);
    }

    assertThat(quorate("serve").out()).containsExactly(selected);
  }

  @Test
  void findsHomebrewJdk() throws IOException {
    addToPath(createFakeJdk("jdk 17", "17.0.9"));
    String name = "home/.jdks/openjdk/libexec/openjdk.jdk/Contents/Home";
    Path java = createFakeJdk(name, "25").resolve("bin/java");
    Path links = Files.createDirectories(home.resolve(".jdks/openjdk/bin"));
    Files.createSymbolicLink(links.resolve("java"), links.relativize(java));

    assertThat(quorate().out()).first().isEqualTo(name);
    addToPath(createFakeJdk("path", "26"));
    environment.put("JAVA_HOME", home.resolve(".jdks/openjdk").toString());
    assertThat(quorate().out()).first().isEqualTo(name);
  }

  /** Lets "quorate lab" build with a fake Maven and without pauses. Returns the lock's path. */
  private Path enableBuilds() throws IOException {
    environment.remove("QUORATE_BUILD");
    Files.createDirectories(tree.resolve("lab/page/target/fast/web"));
    writeExecutable(bin.resolve("mvn"), "#!/bin/sh\n");
    writeExecutable(bin.resolve("sleep"), "#!/bin/sh\n");
    return tree.resolve("cli/target/quorate-build.lock");
  }

  @Test
  void labHelpDoesNotBuildTheLab() throws IOException {
    enableBuilds();

    assertThat(quorate("lab", "--help").err()).isEmpty();
    assertThat(quorate("lab", "--port", "1", "-h").err()).isEmpty();
    assertThat(quorate("lab").err()).singleElement().asString().contains("building");
  }

  @ParameterizedTest
  @ValueSource(strings = {"missing", "", "0", "999999999"})
  void removesLockWithoutOwner(String owner) throws IOException {
    Path lock = Files.createDirectory(enableBuilds());
    if (!owner.equals("missing")) {
      Files.writeString(lock.resolve("owner"), owner);
    }

    assertThat(quorate("lab").arguments()).containsExactly("lab");
    assertThat(lock).doesNotExist();
  }

  @Test
  void namesTheBuildThatItWaitsFor() throws IOException {
    Path lock = Files.createDirectory(enableBuilds());
    String owner = Long.toString(ProcessHandle.current().pid());
    Files.writeString(lock.resolve("owner"), owner);
    writeExecutable(bin.resolve("sleep"), "#!/bin/sh\nrm -r '" + lock + "'\n");

    LauncherResult run = quorate("lab");

    assertThat(run.err().getFirst()).contains("waiting for the build in process " + owner);
    assertThat(run.code()).isZero();
  }

  /** The failure comes from a fake mkdir, because permissions do not restrict root. */
  @ParameterizedTest
  @ValueSource(strings = {"exit 1", "[ \"$1\" = -p ]"})
  void reportsUnwritableCheckout(String mkdir) throws IOException {
    enableBuilds();
    writeExecutable(bin.resolve("mkdir"), "#!/bin/sh\n" + mkdir);

    LauncherResult run = quorate("lab");

    assertThat(run.err().getFirst()).contains("cannot be written", "QUORATE_BUILD=off");
    assertThat(run.code()).isEqualTo(2);
  }

  /** The JDK search must work without HOME, which some containers and services do not set. */
  @Test
  void searchesWithoutHomeVariable() throws IOException {
    Path search = Path.of(System.getProperty("quorate.root"), "build/jdk.sh");

    LauncherResult run =
        run(
            tempDir,
            "/usr/bin/env",
            "-u",
            "HOME",
            "bash",
            "-c",
            "set -u; . \"$0\"; usual_folders; echo found",
            search.toString());

    assertThat(run.err()).isEmpty();
    assertThat(run.out()).containsExactly("found");
  }

  @Test
  void passesTheCommonJvmFlags() throws IOException {

    assertThat(quorate().out())
        .contains(
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "-Xlog:aot*=off",
            "-XX:+UseCompactObjectHeaders");
  }

  @ParameterizedTest
  @ValueSource(strings = {"25", "26"})
  void serveUsesLowMemoryFlags(String version) throws IOException {
    addToPath(createFakeJdk("path", version));
    Path archive = Files.createFile(distribution().resolve("classes-" + version + ".jsa"));

    List<String> flags = quorate("serve", "--config", "some.conf", "--node", "n1").out();

    assertThat(flags).contains("-XX:TrimNativeHeapInterval=10000");
    assertThat(flags).noneMatch(flag -> flag.contains(archive.toString()));
    assertThat(quorate("status").out())
        .contains("-XX:SharedArchiveFile=" + archive)
        .noneMatch(flag -> flag.contains("TrimNativeHeap"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"compare", "compare --layout local", "compare --layout=process"})
  void compareUsesTheJvmFlagsOfServe(String command) throws IOException {
    Files.createFile(distribution().resolve("classes-25.jsa"));
    List<String> serve = quorate("serve").out();

    assertThat(quorate(command.split(" ")).out())
        .startsWith(serve.subList(0, serve.size() - 1).toArray(String[]::new));
    // Servers must not use ArchiveRelocationMode=0, because it disables address space randomization
    // for the class data sharing archive.
    assertThat(serve).doesNotContain("-XX:ArchiveRelocationMode=0", "-XX:InitialRAMPercentage=10");
  }

  @ParameterizedTest
  @CsvSource({
    "QUORATE_OPTS, -XX:+UseStringDeduplication -XX:+DisableExplicitGC, true",
    "QUORATE_OPTS, -Xmx1g -XX:+UseZGC, false",
    "QUORATE_OPTS, @jvm.options, false",
    "JAVA_TOOL_OPTIONS, -XX:+UseSerialGC, false",
    "JDK_JAVA_OPTIONS, -XX:+UseParallelGC, false"
  })
  void serveUsesG1UnlessTheUserChoosesACollector(String variable, String value, boolean g1)
      throws IOException {
    environment.put(variable, value);

    assertThat(quorate("serve").out().contains("-XX:+UseG1GC")).isEqualTo(g1);
  }

  @Test
  void passesArgumentsUnchanged() throws IOException {
    environment.put("QUORATE_OPTS", "-Xmx64m -Dsome=thing");
    String[] arguments = {"kv", "put", "a key", "", "*", "two  blanks", "\"$HOME\" `id` \\", "ä"};

    LauncherResult run = quorate(arguments);

    assertThat(run.arguments()).containsExactly(arguments);
    assertThat(run.out()).contains("-Xmx64m", "-Dsome=thing");
    assertThat(run.err()).isEmpty();
  }

  @Test
  void findsSourceTreeFromAnyDirectory() throws IOException {
    Path elsewhere = Files.createDirectories(tempDir.resolve("elsewhere/deep"));
    Path absolute = elsewhere.resolve("absolute");
    Files.createSymbolicLink(absolute, tree.resolve("quorate"));
    Path relative = tempDir.resolve("relative");
    Files.createSymbolicLink(relative, Path.of("elsewhere/deep/absolute"));
    Files.createSymbolicLink(bin.resolve("on-the-path"), Path.of("../relative"));
    environment.put("CDPATH", tempDir.toString());

    for (LauncherResult run :
        List.of(
            run(elsewhere, "../../source tree/quorate"),
            run(elsewhere, absolute.toString()),
            run(elsewhere, "./absolute"),
            run(elsewhere, "../../relative"),
            run(elsewhere, "/usr/bin/env", "on-the-path"),
            run(tree, "./quorate"),
            run(tree, "bash", "quorate"),
            run(tempDir, "bash", "source tree/quorate"))) {
      assertThat(run.err()).isEmpty();
      assertThat(run.out())
          .contains("-Dquorate.root=" + tree, distribution().resolve("lib") + "/*");
    }
  }

  /** Runs the launcher through a symbolic link, with the real JDK and the classes under test. */
  @Test
  void printsVersionThroughSymlink() throws IOException {
    ClassPathJar.write(jar());
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    Path elsewhere = Files.createDirectories(tempDir.resolve("elsewhere"));
    Files.createSymbolicLink(elsewhere.resolve("link"), Path.of("../source tree/quorate"));

    LauncherResult run = run(elsewhere, "./link", "--version");

    assertThat(run.err()).isEmpty();
    assertThat(run.code()).isZero();
    assertThat(run.out()).hasSize(1);
    assertThat(run.out().get(0)).startsWith("quorate ");
  }

  @Test
  void firstCompareOrKvRequestWritesCdsArchive() throws IOException {
    Path archive = distribution().resolve("classes-25.jsa");
    String written = "-XX:ArchiveClassesAtExit=" + archive;
    String read = "-XX:SharedArchiveFile=" + archive;

    assertThat(quorate("compare").out()).contains(written, "-Xlog:cds*=off").doesNotContain(read);
    assertThat(quorate("kv", "put", "a", "b").out()).contains(written);
    for (List<String> others :
        List.of(
            List.<String>of(),
            List.of("kv", "put", "--help"),
            List.of("--version"),
            List.of("status"),
            List.of("compare", "--help"),
            List.of("compare", "--layout", "process"),
            List.of("--json", "compare"))) {
      assertThat(quorate(others.toArray(new String[0])).out())
          .as("%s", others)
          .doesNotContain(written, read);
    }

    Files.createFile(archive);
    assertThat(quorate("status").out()).contains(read).doesNotContain(written);
    assertThat(quorate("compare").out()).doesNotContain(read, written);
    // An archive that is older than the jar is stale and must be rewritten.
    Files.setLastModifiedTime(archive, FileTime.from(BUILT.minusSeconds(1)));
    assertThat(quorate("compare").out()).contains(written).doesNotContain(read);
    assertThat(quorate("status").out()).doesNotContain(written, read);
    environment.put("JAVA_TOOL_OPTIONS", "-javaagent:monitor.jar");
    assertThat(quorate("kv", "get", "a").out()).doesNotContain(written, read);
  }

  @ParameterizedTest
  @CsvSource({
    "status, true",
    "--config a.conf kv get a, true",
    "kv scan, false",
    "admin backup, false",
    "serve, false"
  })
  void onlyShortCommandsSkipTheOptimizingCompiler(String command, boolean skips)
      throws IOException {
    assertThat(quorate(command.split(" ")).out().contains("-XX:TieredStopAtLevel=1"))
        .isEqualTo(skips);
  }

  @Test
  void extraClassPathFollowsTheDistribution() throws IOException {
    Path jar = Files.createFile(tempDir.resolve("my backend.jar"));
    environment.put("QUORATE_CLASSPATH", jar + "::home/*");

    assertThat(quorate("bench").out())
        .containsSequence("-cp", distribution() + "/lib/*:" + jar + ":home/*");
    // No class data sharing archive is created, because it would be valid only for this custom
    // class path.
    assertThat(quorate("compare").out()).noneMatch(flag -> flag.contains("ArchiveClassesAtExit"));
  }

  @Test
  void missingClassPathEntryIsRejected() throws IOException {
    environment.put("QUORATE_CLASSPATH", "missing.jar");

    LauncherResult run = quorate("bench");

    assertThat(run.code()).isEqualTo(2);
    assertThat(run.err())
        .containsExactly("quorate: missing.jar does not exist. Correct it in QUORATE_CLASSPATH.");
  }

  @Test
  void passesTheHelpCommandThrough() throws IOException {

    assertThat(quorate("help", "bench").arguments()).containsExactly("help", "bench");
    assertThat(quorate("help").arguments()).containsExactly("help");
  }

  @Test
  void anUnpackedArchiveNeedsNeitherSourcesNorACompiler() throws IOException {
    Path lib = Files.createDirectories(tempDir.resolve("opt/quorate/lib"));
    Path script = Files.copy(tree.resolve("quorate"), lib.resolveSibling("quorate"));
    Files.copy(tree.resolve("build/jdk.sh"), lib.resolve("jdk.sh"));
    Path jar = Files.createFile(lib.resolve("quorate-cli-0.jar"));
    Path jre = createFakeJdk("jre", "25");
    Files.delete(jre.resolve("bin/javac"));
    environment.put("JAVA_HOME", jre.toString());
    environment.remove("QUORATE_BUILD");

    LauncherResult run = run(home, script.toString(), "status");

    assertThat(run.err()).isEmpty();
    assertThat(run.out()).startsWith("jre").contains(lib + "/*");
    Files.delete(jar);
    assertThat(run(home, script.toString(), "status").err())
        .containsExactly("quorate: " + lib + " is incomplete. Unpack the archive again");
  }

  @Test
  void reportsMissingBuildWhenBuildIsOff() throws IOException {
    Files.delete(jar());

    LauncherResult run = quorate("--version");

    assertThat(run.code()).isEqualTo(2);
    assertThat(run.err())
        .containsExactly(
            "quorate: nothing is built yet and QUORATE_BUILD is off; run 'mvn -Pfast package"
                + " -DskipTests' first");
  }

  @Test
  void recognizesServeAfterALeadingConfigOption() throws IOException {
    String flag = "-XX:TrimNativeHeapInterval=10000";

    assertThat(quorate("--config", "a.conf", "serve").out()).contains(flag);
    assertThat(quorate("--config=a.conf", "serve").out()).contains(flag);
    assertThat(quorate("--config", "serve", "status").out()).doesNotContain(flag);
  }
}
