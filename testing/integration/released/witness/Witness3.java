// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package witness;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.api.effect.Effect;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.Codec;
import java.nio.file.Path;

/** Adds what is new in d022432b: versions, and exception messages that stay the same. */
public class Witness3 extends Witness2 {
  public Witness3(Path directory) {
    super(directory);
  }

  @Override
  public int version() {
    return 2;
  }

  @Override
  public void upgrade(int fromVersion, ApplyContext context) {
    note("upgrade", fromVersion);
    observe("upgrade", context);
  }

  @Override
  void observe(String command, ApplyContext context) {
    super.observe(command, context);
    note("version", context.version());
    byte[] empty = {};
    noteFailure(() -> context.random().nextInt(1, 1));
    noteFailure(() -> context.schedule("x".repeat(1000), context.time(), empty));
    noteFailure(() -> Effect.of("", empty));
    noteFailure(() -> NodeId.of("?"));
    noteFailure(() -> GroupId.of("?"));
    noteFailure(() -> state.get(empty));
    noteFailure(() -> Codec.of(Value.class).decode(empty));
    noteFailure(() -> Codec.of(Containers.class).decode(new byte[] {(byte) 0x81, 1}));
  }

  private void noteFailure(Runnable call) {
    try {
      call.run();
      note("no failure");
    } catch (RuntimeException e) {
      note("failure", e);
    }
  }
}
