// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.coverage;

import com.google.common.reflect.ClassPath;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jacoco.core.analysis.Analyzer;
import org.jacoco.core.analysis.CoverageBuilder;
import org.jacoco.core.analysis.CoverageNodeImpl;
import org.jacoco.core.analysis.IClassCoverage;
import org.jacoco.core.analysis.ICounter;
import org.jacoco.core.analysis.ICoverageNode;
import org.jacoco.core.data.ExecutionDataStore;

/** What JaCoCo has recorded for {@code core} and the four protocols. */
record ProductCoverage(Collection<IClassCoverage> classes) {
  static final List<String> PACKAGES =
      List.of(
          "io.quorate.core",
          "io.quorate.raft.protocol",
          "io.quorate.vsr.protocol",
          "io.quorate.paxos.protocol",
          "io.quorate.s3.protocol");

  private static final Pattern GENERATED_METHOD = Pattern.compile("<.*|lambda\\$.*");

  static ProductCoverage of(ExecutionDataStore executed) throws IOException {
    var builder = new CoverageBuilder();
    var analyzer = new Analyzer(executed, builder);
    for (var type : ClassPath.from(ProductCoverage.class.getClassLoader()).getAllClasses()) {
      if (PACKAGES.stream().anyMatch(type.getName()::startsWith)) {
        analyzer.analyzeClass(type.asByteSource().read(), type.getName());
      }
    }
    return new ProductCoverage(builder.getClasses());
  }

  /** Returns whether each method has run, by a name such as {@code core.sleep.Class.method}. */
  SortedMap<String, Boolean> methods() {
    SortedMap<String, Boolean> reached = new TreeMap<>();
    for (IClassCoverage type : classes) {
      String prefix = nameOf(type).substring("io.quorate.".length()) + ".";
      for (var method : type.getMethods()) {
        if (!GENERATED_METHOD.matcher(method.getName()).matches()) {
          boolean covered = method.getMethodCounter().getCoveredCount() > 0;
          reached.merge(prefix + method.getName(), covered, Boolean::logicalOr);
        }
      }
    }
    return reached;
  }

  /** Returns one line for each package, with the share of its branches that were taken. */
  String branchTable() {
    var table = new StringBuilder();
    for (String name : PACKAGES) {
      var sum = new CoverageNodeImpl(ICoverageNode.ElementType.GROUP, name);
      classes.stream().filter(type -> nameOf(type).startsWith(name)).forEach(sum::increment);
      ICounter branches = sum.getBranchCounter();
      table.append(
          String.format(
              Locale.ROOT,
              "%-26s %5.1f %% of %d branches%n",
              name,
              100 * branches.getCoveredRatio(),
              branches.getTotalCount()));
    }
    return table.toString();
  }

  private static String nameOf(IClassCoverage type) {
    return type.getName().replace('/', '.');
  }
}
