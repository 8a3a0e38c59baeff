// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.rocksdb;

import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/**
 * A {@link StateMachine} that keeps all of its state in a {@link RocksState}, so the state may be
 * larger than memory. This interface provides snapshots and digests, and implementations provide
 * commands and queries. It can be combined with {@link
 * io.quorate.api.statemachine.TypedStateMachine}:
 *
 * <pre>{@code
 * final class Accounts implements TypedStateMachine<Pay, Balance, String>, RocksStateMachine {
 *   private final RocksState state;
 *
 *   Accounts(Path directory) { state = RocksState.open(directory); }
 *
 *   public RocksState state() { return state; }
 *   public Balance applyTyped(Pay pay, ApplyContext context) { … state.put(key, value) … }
 *   …
 * }
 * }</pre>
 */
public interface RocksStateMachine extends StateMachine {

  /**
   * Returns the state, which must always be the same instance. Commands must not modify any other
   * state.
   */
  RocksState state();

  @Override
  default byte @Nullable [] digest() {
    return state().digest();
  }

  @Override
  default SnapshotSource capture() {
    return state().capture();
  }

  @Override
  default void restore(InputStream in, int version) throws IOException {
    state().restore(in);
  }
}
