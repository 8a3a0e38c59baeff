// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.QueryContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/**
 * A state machine that passes its calls to another one, whose record layouts it shares. It offers
 * no {@linkplain #queryView views} by default, because they would bypass its own {@code query}.
 */
public interface StateMachineWrapper extends StateMachine {
  /** Returns the inner state machine. */
  StateMachine wrapped();

  @Override
  default String name() {
    return wrapped().name();
  }

  @Override
  default int version() {
    return wrapped().version();
  }

  @Override
  default int snapshotVersion() {
    return wrapped().snapshotVersion();
  }

  @Override
  default boolean validatesConcurrently() {
    return wrapped().validatesConcurrently();
  }

  @Override
  default int requiredVersion(byte[] command) {
    return wrapped().requiredVersion(command);
  }

  @Override
  default byte @Nullable [] digest() {
    return wrapped().digest();
  }

  @Override
  default boolean frees(byte[] command) {
    return wrapped().frees(command);
  }

  @Override
  default byte[] query(byte[] query) {
    return wrapped().query(query);
  }

  @Override
  default byte[] query(byte[] query, QueryContext context) {
    return wrapped().query(query, context);
  }

  @Override
  default SnapshotSource capture() {
    return wrapped().capture();
  }

  @Override
  default void restore(InputStream in, int version) throws IOException {
    wrapped().restore(in, version);
  }

  @Override
  default void upgrade(int fromVersion, ApplyContext context) {
    wrapped().upgrade(fromVersion, context);
  }
}
