// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import io.quorate.sim.mutant.SourceTree;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The API boundary as declared in Javadoc. A package comment starts with "API:", "SPI:" or
 * "Internal:". A top-level type can override this with "SPI:", or with {@code @hidden} if it is
 * internal.
 *
 * @param spi the names of SPI packages and individual SPI types
 */
record ApiBoundary(Set<String> apiPackages, Set<String> spi, Set<String> hiddenTypes) {
  static final Pattern MARK = Pattern.compile("/\\*\\*[\\s*]*(API|SPI|Internal): ");

  static ApiBoundary read(List<Path> sourceRoots) throws IOException {
    ApiBoundary boundary = new ApiBoundary(new TreeSet<>(), new TreeSet<>(), new TreeSet<>());
    for (Path root : sourceRoots) {
      try (Stream<Path> files = Files.walk(root)) {
        for (Path file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
          String name = root.relativize(file).toString().replace(".java", "");
          boundary.add(name.replace(File.separatorChar, '.'), Files.readString(file));
        }
      }
    }
    return boundary;
  }

  /** Reads the labels in the checkout that the system property {@code quorate.root} names. */
  static ApiBoundary ofProduct() throws IOException {
    return read(
        SourceTree.modules().stream()
            .map(module -> module.resolve("src/main/java"))
            .filter(Files::isDirectory)
            .toList());
  }

  private void add(String name, String source) {
    Matcher mark = MARK.matcher(source);
    if (mark.find() && !mark.group(1).equals("Internal")) {
      (mark.group(1).equals("API") ? apiPackages : spi).add(name.replace(".package-info", ""));
    } else if (source.contains("\n * @hidden")) {
      hiddenTypes.add(name);
    }
  }

  boolean isApi(JavaClass type) {
    return apiPackages.contains(type.getPackageName()) && isVisible(type);
  }

  boolean isSpi(JavaClass type) {
    return (spi.contains(type.getPackageName()) || spi.contains(type.getName())) && isVisible(type);
  }

  static boolean isAccessible(HasModifiers element) {
    return element.getModifiers().contains(JavaModifier.PUBLIC)
        || element.getModifiers().contains(JavaModifier.PROTECTED);
  }

  private boolean isVisible(JavaClass type) {
    return isAccessible(type)
        && !hiddenTypes.contains(type.getName())
        && type.getEnclosingClass().map(this::isVisible).orElse(true);
  }
}
