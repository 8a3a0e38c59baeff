// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.released;

import com.sun.source.tree.AnnotationTree;
import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import javax.lang.model.element.Modifier;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;

/**
 * Lists the texts in source files, such as {@code Timers IllegalStateException "limit of {}"}: the
 * file, the type that is constructed from the text, if any, and the text. Concatenations are
 * joined. A constant of the same file appears as its initializer, and any other operand as {@code
 * {}}.
 */
final class SourceTexts extends TreeScanner<Void, String> {
  private final Map<String, String> constants = new HashMap<>();
  private final String file;
  private final Set<String> ignored;
  private final Set<String> texts;

  private SourceTexts(String file, Set<String> ignored, Set<String> texts) {
    this.file = file;
    this.ignored = ignored;
    this.texts = texts;
  }

  /** Returns all texts, except those in annotations and in the ignored methods and constructors. */
  static SortedSet<String> in(List<Path> files, Set<String> ignored) throws IOException {
    SortedSet<String> texts = new TreeSet<>();
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (var manager = compiler.getStandardFileManager(null, Locale.ROOT, StandardCharsets.UTF_8)) {
      var sources = manager.getJavaFileObjectsFromPaths(files);
      var task =
          (JavacTask) compiler.getTask(null, manager, null, List.of("-proc:none"), null, sources);
      for (CompilationUnitTree unit : task.parse()) {
        String file = Path.of(unit.getSourceFile().toUri()).getFileName().toString();
        new SourceTexts(file.replace(".java", ""), ignored, texts).scan(unit, "");
      }
    }
    return texts;
  }

  @Override
  public Void scan(Tree tree, String constructed) {
    if (isIgnored(tree)) {
      return null;
    }
    if (isText(tree)) {
      texts.add(file + constructed + " \"" + join(tree, constructed) + "\"");
      return null;
    }
    if (tree instanceof VariableTree field
        && field.getModifiers().getFlags().contains(Modifier.STATIC)
        && field.getType().getKind() == Tree.Kind.PRIMITIVE_TYPE) {
      constants.put(field.getName().toString(), String.valueOf(field.getInitializer()));
    }
    return super.scan(
        tree, tree instanceof NewClassTree call ? " " + call.getIdentifier() : constructed);
  }

  private boolean isIgnored(Tree tree) {
    return switch (tree) {
      case null -> true;
      case MethodTree method -> ignored.contains(method.getName().toString());
      case MethodInvocationTree call -> ignored.contains(call.getMethodSelect().toString());
      case NewClassTree call -> ignored.contains(call.getIdentifier().toString());
      case LiteralTree literal -> "".equals(literal.getValue());
      default -> tree instanceof AnnotationTree;
    };
  }

  private static boolean isText(Tree tree) {
    return tree instanceof BinaryTree sum && sum.getKind() == Tree.Kind.PLUS
        ? isText(sum.getLeftOperand()) || isText(sum.getRightOperand())
        : tree.getKind() == Tree.Kind.STRING_LITERAL;
  }

  private String join(Tree tree, String constructed) {
    if (tree instanceof LiteralTree literal) {
      return String.valueOf(literal.getValue());
    }
    if (tree instanceof BinaryTree sum && isText(sum)) {
      return join(sum.getLeftOperand(), constructed) + join(sum.getRightOperand(), constructed);
    }
    scan(tree, constructed);
    return constants.getOrDefault(tree.toString(), "{}");
  }
}
