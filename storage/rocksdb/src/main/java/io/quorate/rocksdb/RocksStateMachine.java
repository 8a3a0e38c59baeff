// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.rocksdb;

import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/**
 * A {@link StateMachine} whose whole state is in a {@link RocksState}, and so may be larger than
 * memory: snapshots and digests are done, commands and queries are left to write. Goes together
 * with {@link io.quorate.api.statemachine.TypedStateMachine}:
 *
 * <pre>{@code
 * final class Accounts implements TypedStateMachine<Pay, Balance, String>, RocksStateMachine {
 *   private final RocksState state;
 *
 *   Accounts(Path folder) { state = RocksState.open(folder); }
 *
 *   public RocksState state() { return state; }
 *   public Balance applyTyped(Pay pay, ApplyContext context) { … state.put(key, value) … }
 *   …
 * }
 * }</pre>
 */
public interface RocksStateMachine extends StateMachine {

  /** Where the state is: always the same object, and all that commands change. */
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
