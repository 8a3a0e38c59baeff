// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.teavm.model.BasicBlock;
import org.teavm.model.ClassHolder;
import org.teavm.model.ClassHolderTransformer;
import org.teavm.model.ClassHolderTransformerContext;
import org.teavm.model.MethodDescriptor;
import org.teavm.model.MethodHolder;
import org.teavm.model.Program;
import org.teavm.model.instructions.ExitInstruction;
import org.teavm.model.instructions.InvocationType;
import org.teavm.model.instructions.InvokeInstruction;

/** Works around bugs in TeaVM's class library. {@code CollectionsFuzzer} checks the result. */
final class ClassLibraryFixes implements ClassHolderTransformer {
  /**
   * Patterns of the methods that return wrong results, by class. After their removal, a call either
   * reaches a correct inherited method or fails.
   */
  private static final Map<String, String> BROKEN =
      Map.of(
          "java.io.ByteArrayInputStream", "read(All|N)Bytes.*", // They do not advance the position.
          "java.util.TreeMap$MapView", "(lower|floor|ceiling|higher).*", // They return null.
          "java.util.TreeSet", "subSet.*Z.*"); // It ignores whether a bound is inclusive.

  @Override
  public void transformClass(ClassHolder type, ClassHolderTransformerContext context) {
    String broken = BROKEN.get(type.getName());
    if (broken != null) {
      List.copyOf(type.getMethods()).stream()
          .filter(method -> method.getDescriptor().toString().matches(broken))
          .forEach(type::removeMethod);
    }
    if (type.getName().equals("java.util.TreeMap$EntryIterator")) {
      checkBoundAfterRemoval(type);
    }
  }

  /** Without this check, clearing a view of a sorted map also removes the entries after it. */
  private static void checkBoundAfterRemoval(ClassHolder iterator) {
    Program remove = method(iterator, "remove").getProgram();
    for (BasicBlock block : remove.getBasicBlocks()) {
      if (block.getLastInstruction() instanceof ExitInstruction exit) {
        var check = new InvokeInstruction();
        check.setType(InvocationType.SPECIAL);
        check.setInstance(remove.variableAt(0));
        check.setMethod(method(iterator, "checkFinished").getReference());
        exit.insertPrevious(check);
      }
    }
  }

  private static MethodHolder method(ClassHolder type, String name) {
    return Objects.requireNonNull(type.getMethod(new MethodDescriptor(name, void.class)), name);
  }
}
