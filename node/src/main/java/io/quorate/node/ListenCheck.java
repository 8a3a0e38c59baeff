// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

/**
 * Refuses the security settings of a replica before any file is created or any port is bound.
 *
 * @hidden
 */
public final class ListenCheck {
  private ListenCheck() {}

  /** Throws if the replica must not listen at its configured address. May block on DNS. */
  public static void verify(QuorateConfig config) {
    ReplicaPlugins.of(config).network().checkMayOpen(config.members().get(config.node()));
  }
}
