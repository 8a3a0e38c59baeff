// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.mutant.SourceTree;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.cmp.JarArchiveComparatorOptions.ClassPathMode;
import japicmp.model.AccessModifier;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import javassist.ClassPool;
import javassist.CtClass;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the types in {@code documented-types.txt} with the latest release, using japicmp. */
@Tag("full")
@Tag("essential")
class DocumentedTypesTest {
  private static final Path LISTS = SourceTree.root().resolve("testing/integration/src/test");
  private static final List<String> CLASS_PATH =
      List.of(System.getProperty("java.class.path").split(File.pathSeparator));

  /** The modules with documented types that the distribution does not contain. */
  private static final List<String> UNPACKED_MODULES =
      List.of("integrations/opentelemetry", "testing/contracts");

  @TempDir private Path compiled;

  @Test
  void onlyAcceptedChangesAreIncompatible() throws Exception {
    List<String> released = releasedClassPath();
    var options = new JarArchiveComparatorOptions();
    options.setAccessModifier(AccessModifier.PROTECTED);
    options.setClassPathMode(ClassPathMode.TWO_SEPARATE_CLASSPATHS);
    options.setOldClassPath(released);
    options.setNewClassPath(CLASS_PATH);

    List<JApiClass> compared =
        new JarArchiveComparator(options).compare(archive(released), archive(CLASS_PATH));

    Set<String> changes = new TreeSet<>();
    compared.forEach(type -> addChanges(type, changes));
    assertThat(changes)
        .as("incompatible changes. Undo them, or see accepted-changes.txt")
        .containsExactlyInAnyOrderElementsOf(read("accepted-changes.txt"));
    assertThat(compared)
        .map(JApiClass::getFullyQualifiedName)
        .containsAll(read("documented-types.txt"));
  }

  private static List<String> read(String list) throws IOException {
    return Files.readAllLines(LISTS.resolve(list)).stream()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .toList();
  }

  /** Returns the release's classes, followed by our libraries, which include those for tests. */
  private List<String> releasedClassPath() throws IOException {
    Path checkout = ReleasedJars.checkout();
    List<String> path = new ArrayList<>(List.of(compiled.toString()));
    path.addAll(find(ReleasedJars.directory(), ".jar"));
    CLASS_PATH.stream()
        .filter(entry -> entry.endsWith(".jar"))
        .filter(jar -> !new File(jar).getName().startsWith("quorate-"))
        .forEach(path::add);

    List<String> arguments = new ArrayList<>(List.of("-proc:none", "--release", "25"));
    arguments.addAll(
        List.of("-d", compiled.toString(), "-cp", String.join(File.pathSeparator, path)));
    for (String module : UNPACKED_MODULES) {
      arguments.addAll(find(checkout.resolve(module).resolve("src/main/java"), ".java"));
    }
    int status =
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, null, arguments.toArray(String[]::new));
    assertThat(status).as("exit status of javac").isZero();
    return path;
  }

  private static List<String> find(Path directory, String suffix) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.map(Path::toString).filter(file -> file.endsWith(suffix)).toList();
    }
  }

  /** Returns a jar with the documented types that a class path contains. */
  private static JApiCmpArchive archive(List<String> classPath) throws Exception {
    var pool = new ClassPool();
    pool.appendPathList(String.join(File.pathSeparator, classPath));
    var bytes = new ByteArrayOutputStream();
    try (var jar = new JarOutputStream(bytes)) {
      for (String name : read("documented-types.txt")) {
        CtClass type = pool.getOrNull(name);
        if (type != null) {
          addWithNestedTypes(type, jar);
        }
      }
    }
    return new JApiCmpArchive(bytes.toByteArray(), "0", "documented types");
  }

  private static void addWithNestedTypes(CtClass type, JarOutputStream jar) throws Exception {
    jar.putNextEntry(new JarEntry(type.getName().replace('.', '/') + ".class"));
    jar.write(type.toBytecode());
    for (CtClass nested : type.getDeclaredClasses()) {
      addWithNestedTypes(nested, jar);
    }
  }

  private static void addChanges(JApiClass type, Set<String> changes) {
    String name = type.getFullyQualifiedName().replace("io.quorate.", "");
    addChanges(name, type, changes);
    addChanges(name, type.getSuperclass(), changes);
    type.getInterfaces()
        .forEach(each ->
            addChanges(name + " implements " + each.getFullyQualifiedName(), each, changes));
    type.getFields().forEach(field -> addChanges(name + "." + field.getName(), field, changes));
    type.getConstructors().forEach(each -> addChanges(name + parameters(each), each, changes));
    type.getMethods()
        .forEach(each -> addChanges(name + "." + each.getName() + parameters(each), each, changes));
  }

  private static void addChanges(String name, JApiCompatibility element, Set<String> changes) {
    element.getCompatibilityChanges().stream()
        .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
        .forEach(change -> changes.add(change.getType() + " " + name));
  }

  private static String parameters(JApiBehavior member) {
    return member.getParameters().stream()
        .map(parameter -> parameter.getType().replaceAll(".*\\.", ""))
        .collect(joining(", ", "(", ")"));
  }
}
