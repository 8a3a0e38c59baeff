// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.GroupId;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.Codec;
import io.quorate.api.statemachine.CodecRegistry;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.log.CommandKind;
import io.quorate.core.session.SessionLimits;
import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests linked maps and sets whose components are declared without an order. */
class SnapshotOrderTest {
  record State(Map<String, Set<String>> friends) {}

  private static final class Machine implements StateMachine {
    Codec<State> codec = Codec.of(State.class);
    State state;
    byte[] result = {};

    Machine(String... names) {
      var friends = new LinkedHashMap<String, Set<String>>();
      for (String name : names) {
        friends.put(name, new LinkedHashSet<>(List.of(names)));
      }
      state = new State(friends);
    }

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      result = codec.encode(state);
      return result;
    }

    @Override
    public SnapshotSource capture() {
      State captured = state;
      return out -> codec.encodeTo(captured, out);
    }

    @Override
    public void restore(InputStream in, int version) throws IOException {
      state = codec.decodeFrom(in);
    }
  }

  private static Applier applier(Machine machine) {
    return new Applier(GroupId.of("g"), machine, SessionLimits.DEFAULT);
  }

  private static Machine restoredFrom(Machine machine) throws IOException {
    var restored = new Machine();
    TestSnapshot.of(applier(machine)).restoreInto(applier(restored));
    return restored;
  }

  @Test
  void orderSurvivesRepeatedSnapshots() throws IOException {
    State state = restoredFrom(restoredFrom(new Machine("ben", "cat", "ann"))).state;

    assertThat(state.friends().keySet()).containsExactly("ben", "cat", "ann");
    assertThat(state.friends().get("ann")).containsExactly("ben", "cat", "ann");
  }

  @Test
  void commandsAndComparisonsIgnoreTheOrder() throws IOException {
    var first = new Machine("ben", "ann");
    var second = new Machine("ann", "ben");
    for (Machine machine : List.of(first, second)) {
      applier(machine).apply(new TestLog().add(CommandKind.PLAIN, new byte[1]).seal(), null);
    }

    assertThat(first.result).isNotEmpty().isEqualTo(second.result);
    assertThat(InMemorySnapshots.write(applier(first).captureForComparison()))
        .isEqualTo(InMemorySnapshots.write(applier(second).captureForComparison()));
  }

  @Test
  void keysWithTheSameEncodingStillFailTheSnapshot() {
    var machine = new Machine("ben", "ann");
    machine.codec =
        CodecRegistry.DEFAULT
            .with(String.class, Integer.class, String::length, "x"::repeat)
            .codec(State.class);

    assertThatThrownBy(() -> restoredFrom(machine)).hasMessageContaining("the same encoding");
  }
}
