// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.teavm.model.BasicBlock;
import org.teavm.model.ClassHolder;
import org.teavm.model.ClassHolderTransformer;
import org.teavm.model.ClassHolderTransformerContext;
import org.teavm.model.Instruction;
import org.teavm.model.MethodHolder;
import org.teavm.model.MethodReference;
import org.teavm.model.ValueType;
import org.teavm.model.Variable;
import org.teavm.model.instructions.InvocationType;
import org.teavm.model.instructions.InvokeInstruction;
import org.teavm.vm.spi.TeaVMHost;
import org.teavm.vm.spi.TeaVMPlugin;

/**
 * A TeaVM plugin that redirects calls of unsupported JDK methods to {@link JdkPolyfills}, and
 * installs {@link ClassLibraryFixes}.
 */
public final class PolyfillPlugin implements TeaVMPlugin {
  private static final Map<String, String> OWNERS =
      Map.of(
          "unmodifiableSortedMap", "java.util.Collections",
          "parseUnsignedLong", "java.lang.Long",
          "lines", "java.lang.String",
          "replaceAll", "java.lang.String",
          "toSeconds", "java.time.Duration");

  @Override
  public void install(TeaVMHost host) {
    host.add(new CallRedirector());
    host.add(new ClassLibraryFixes());
  }

  private static final class CallRedirector implements ClassHolderTransformer {
    @Override
    public void transformClass(ClassHolder type, ClassHolderTransformerContext context) {
      for (MethodHolder method : type.getMethods()) {
        if (method.getProgram() != null) {
          for (BasicBlock block : method.getProgram().getBasicBlocks()) {
            for (Instruction instruction : block) {
              redirect(instruction);
            }
          }
        }
      }
    }

    private static void redirect(Instruction instruction) {
      if (instruction instanceof InvokeInstruction call) {
        MethodReference called = call.getMethod();
        // Do not redirect Duration's private toSeconds() method, which returns a BigDecimal.
        boolean returnsBigDecimal = called.getReturnType().isObject(BigDecimal.class);
        if (!returnsBigDecimal && called.getClassName().equals(OWNERS.get(called.getName()))) {
          List<ValueType> signature = new ArrayList<>(List.of(called.getSignature()));
          Variable object = call.getInstance();
          if (object != null) { // Pass the receiver as the first argument.
            List<Variable> arguments = new ArrayList<>(call.getArguments());
            arguments.add(0, object);
            call.setArguments(arguments.toArray(new Variable[0]));
            call.setInstance(null);
            call.setType(InvocationType.SPECIAL);
            signature.add(0, ValueType.object(called.getClassName()));
          }
          call.setMethod(
              new MethodReference(
                  JdkPolyfills.class.getName(),
                  called.getName(),
                  signature.toArray(new ValueType[0])));
        }
      }
    }
  }
}
