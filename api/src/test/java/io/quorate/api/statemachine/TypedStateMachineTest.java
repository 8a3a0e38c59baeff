// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.statemachine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** Tests state machines whose codecs are derived from their type arguments. */
class TypedStateMachineTest {
  private static final ApplyContext APPLY =
      new ApplyContext() {
        @Override
        public long index() {
          return 7;
        }

        @Override
        public long epoch() {
          return 1;
        }

        @Override
        public long timeNanos() {
          return 0;
        }

        @Override
        public RandomGenerator random() {
          return new SplittableRandom(1);
        }
      };

  private static final QueryContext QUERY =
      new QueryContext() {
        @Override
        public long index() {
          return 9;
        }

        @Override
        public long timeNanos() {
          return 0;
        }
      };

  record Add(int amount) {}

  private abstract static class StatelessMachine<C, Q>
      implements TypedStateMachine<C, List<Long>, Q> {
    @Override
    public SnapshotSource capture() {
      return out -> {};
    }

    @Override
    public void restore(InputStream in, int version) {}
  }

  private static class SumMachine extends StatelessMachine<Add, String> {
    @Override
    public List<Long> applyTyped(Add command, ApplyContext context) {
      return List.of(context.index(), (long) command.amount());
    }

    @Override
    public List<Long> queryTyped(String query, QueryContext context) {
      return List.of(context.index(), (long) query.length());
    }
  }

  /**
   * Overrides the untyped query method, like state machines that were written before {@code
   * QueryContext} was added.
   */
  private static final class UntypedQueryMachine extends SumMachine {
    @Override
    public byte[] query(byte[] query) {
      return "bytes".getBytes(StandardCharsets.UTF_8);
    }
  }

  private static final class UnresolvedTypeMachine<Q> extends StatelessMachine<Add, Q> {
    @Override
    public List<Long> applyTyped(Add command, ApplyContext context) {
      return List.of();
    }
  }

  @Test
  void recordsNeedNoCodecs() {
    SumMachine sum = new SumMachine();
    byte[] result = sum.apply(Codec.of(Add.class).encode(new Add(5)), APPLY);
    assertThat(sum.results().decode(result)).containsExactly(7L, 5L);
    byte[] answer = sum.query(sum.queries().encode("four"), QUERY);
    assertThat(sum.results().decode(answer)).containsExactly(9L, 4L);
    assertThat(new SumMachine().commands()).isSameAs(sum.commands());
  }

  @Test
  void callsOverriddenUntypedQuery() {
    assertThat(new UntypedQueryMachine().query(new byte[0], QUERY)).asString().isEqualTo("bytes");
  }

  @Test
  void reportsUnresolvedTypeArgument() {
    UnresolvedTypeMachine<String> unclear = new UnresolvedTypeMachine<>();
    assertThatIllegalArgumentException()
        .isThrownBy(unclear::queries)
        .withMessageContaining(
            "UnresolvedTypeMachine must implement queries(), because no default codec is available:"
                + " unsupported type Object");
    assertThat(unclear.commands().decode(new byte[] {(byte) 0x80})).isEqualTo(new Add(0));
    assertThatThrownBy(() -> unclear.queryTyped("any"))
        .isInstanceOf(UnsupportedOperationException.class)
        .hasMessageContaining("does not support queries");
  }
}
