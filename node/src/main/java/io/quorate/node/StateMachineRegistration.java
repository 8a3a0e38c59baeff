// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import com.google.inject.Binding;
import com.google.inject.Injector;
import com.google.inject.TypeLiteral;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.node.config.ConfigurationException;

/**
 * A replica and its state machine. Each {@link QuorateModule} exposes one, so that the modules of
 * an injector can detect a shared state machine instance.
 */
record StateMachineRegistration(QuorateConfig config, StateMachine machine) {

  /**
   * Throws if another replica in this injector or in its ancestors uses the same state machine
   * instance.
   */
  // Compare by identity, because equal but distinct state machines are allowed.
  @SuppressWarnings("ReferenceEquality")
  void requireExclusive(Injector injector) {
    for (Injector level = injector; level != null; level = level.getParent()) {
      for (Binding<StateMachineRegistration> binding :
          level.findBindingsByType(TypeLiteral.get(StateMachineRegistration.class))) {
        StateMachineRegistration other = binding.getProvider().get();
        if (other != this && other.machine == machine) {
          throw new ConfigurationException(
              ("the replicas %s and %s share one instance of %s, which would corrupt the state of"
                      + " both. Remove its singleton scope, or give each replica its own instance.")
                  .formatted(replica(), other.replica(), machine.name()));
        }
      }
    }
  }

  private String replica() {
    return config.group() + "/" + config.node();
  }
}
