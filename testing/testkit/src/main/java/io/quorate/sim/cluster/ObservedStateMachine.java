// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.QueryContext;
import io.quorate.api.statemachine.QueryView;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.apply.StateMachineWrapper;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** A state machine wrapper that notifies a listener before each command and query. */
class ObservedStateMachine implements StateMachineWrapper {
  private final StateMachine machine;
  private final LongConsumer onCommand;
  private final Runnable onQuery;

  /** Creates a wrapper whose {@code onCommand} receives the index of each command. */
  ObservedStateMachine(StateMachine machine, LongConsumer onCommand, Runnable onQuery) {
    this.machine = machine;
    this.onCommand = onCommand;
    this.onQuery = onQuery;
  }

  @Override
  public final StateMachine wrapped() {
    return machine;
  }

  @Override
  public byte[] apply(byte[] command, ApplyContext context) {
    onCommand.accept(context.index());
    return machine.apply(command, context);
  }

  @Override
  public void upgrade(int fromVersion, ApplyContext context) {
    onCommand.accept(context.index());
    machine.upgrade(fromVersion, context);
  }

  @Override
  public byte[] query(byte[] query, QueryContext context) {
    onQuery.run();
    return machine.query(query, context);
  }

  @Override
  public @Nullable QueryView queryView(byte[] query) {
    QueryView view = machine.queryView(query);
    if (view != null) {
      onQuery.run();
    }
    return view;
  }
}
