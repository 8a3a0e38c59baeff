// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.LogSeal;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.plugin.StartException;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Ends the unfinished switches of a group that is being destroyed. A member that is down would
 * otherwise upload the state to the target bucket, where the next group would find it.
 */
record PendingSwitches(QuorateConfig config, ReplicaPlugins plugins) {
  /** Refuses for a copy of the group, whose seals name the bucket of its original. */
  void requireOwn(List<LogSeal> seals) throws IOException {
    for (LogSeal seal : seals) {
      if (locate(seal.successor()) != null
          && !isNamed(seal.successor())
          && !isNamed(seal.predecessor())) {
        throw otherStore(
            seal.predecessorLog() == null ? seal.successor() : seal.predecessor(),
            "Use these settings");
      }
    }
  }

  /** Call this before the old log is deleted, so that a repeated call finds the seals again. */
  void destroyTargets(List<LogSeal> seals, GroupIdentity group) throws IOException {
    for (LogSeal seal : seals) {
      RemoteLogManager target = locate(seal.successor());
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

  /**
   * During a switch, the file may still have the old backend, so only the settings are compared.
   */
  private boolean isNamed(BackendSpec backend) {
    try {
      RemoteLogManager store = locate(backend);
      RemoteLogManager named = locateNamed(backend.name());
      return store != null && named != null && named.hasSameLocation(store);
    } catch (StartException | ConfigurationException e) {
      return false; // The file has no usable settings for that backend.
    }
  }

  /** Returns the location in the file's section for a backend, which need not be the active one. */
  @Nullable RemoteLogManager locateNamed(String backend) {
    return locate(new PeerProbe(config, plugins).settingsOf(backend));
  }

  /** Returns the location of a backend's log, or null if it uses disks. */
  @Nullable RemoteLogManager locate(BackendSpec backend) {
    QuorateConfig effective = DataDirectoryBackendInfo.overlay(config, backend);
    return (effective.equals(config) ? plugins : plugins.afterSwitch(effective))
        .remoteLog(effective);
  }

  static IOException otherStore(BackendSpec store, String fix) {
    return ReplicaEraser.refusal(
        ("a backend switch of the group involves an object store that the configuration does not"
                + " name. %s, unless this is a copy: %s { %s }")
            .formatted(fix, store.name(), store.settings().trim().replace("\n", ", ")));
  }
}
