// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.LogSeal;
import io.quorate.core.port.RemoteLogManager;
import java.io.IOException;
import java.util.List;

/**
 * Ends the unfinished switches of a group that is being destroyed. A member that is down would
 * otherwise upload the state to the target bucket, where the next group would find it.
 */
record PendingSwitches(QuorateConfig config, ReplicaPlugins plugins) {
  /** Refuses for a copy of the group, whose seals name the bucket of its original. */
  void requireOwn(List<LogSeal> seals) throws IOException {
    // During a switch, the file may still have the old backend, so only the settings are compared.
    var file = new PeerProbe(config, plugins);
    for (LogSeal seal : seals) {
      if (plugins.remoteLog(config, seal.successor()) != null
          && !file.namesStoreOf(seal.successor())
          && !file.namesStoreOf(seal.predecessor())) {
        throw otherStore(
            seal.predecessorLog() == null ? seal.successor() : seal.predecessor(),
            "Use these settings");
      }
    }
  }

  /** Call this before the old log is deleted, so that a repeated call finds the seals again. */
  void destroyTargets(List<LogSeal> seals, GroupIdentity group) throws IOException {
    for (LogSeal seal : seals) {
      RemoteLogManager target = plugins.remoteLog(config, seal.successor());
      try {
        if (target != null) {
          target.preventCreation(seal.id(), group);
          target.destroy(seal.id(), group);
        }
      } catch (IOException e) {
        throw new IOException(
            "cannot delete the target of an unfinished backend switch: "
                + e.getMessage()
                + ". If its bucket is gone, create it again",
            e);
      }
    }
  }

  static IOException otherStore(BackendSpec store, String fix) {
    return ReplicaEraser.refusal(
        ("a backend switch of the group involves an object store that the configuration does not"
                + " name. %s, unless this is a copy: %s { %s }")
            .formatted(fix, store.name(), store.settings().trim().replace("\n", ", ")));
  }
}
