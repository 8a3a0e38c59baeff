// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.NodeId;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.identity.DirectoryTools;
import io.quorate.core.lifecycle.StartRefusedException;
import io.quorate.core.lifecycle.StartupPolicy;
import io.quorate.core.port.SmallFile;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.plugin.SharedLog;
import io.quorate.node.plugin.StartException;
import io.quorate.node.plugin.StorageEngine;
import java.util.List;
import java.util.Optional;

/** Creates a group explicitly. See {@link QuorateStorage#initialize}. */
final class GroupInitializer {
  private GroupInitializer() {}

  static void initialize(QuorateConfig config) {
    ReplicaPlugins plugins = ReplicaPlugins.of(config);
    Optional<SharedLog> log = Optional.ofNullable(plugins.log());
    List<NodeId> members = List.copyOf(config.members().keySet());
    var probe = new PeerProbe(config, plugins);
    if (log.isPresent()) {
      try {
        new StartupPolicy(config.startup(), probe).checkMayInitializeLog();
      } catch (StartRefusedException e) {
        throw new StartException(String.valueOf(e.getMessage()), e);
      }
      log.get().initialize(config.group(), members);
      return;
    }
    checkNewMember(config, plugins.storage());
    String objection = probe.survey().objectionToInitializing(config.node());
    if (objection != null) {
      throw new StartException(objection);
    }
    plugins
        .storage()
        .replaceLost(
            config.dataDirectory(),
            config.group(),
            config.node(),
            plugins.backend().name(),
            files -> writeFiles(files, members, config.groupConfig().id()));
  }

  private static void checkNewMember(QuorateConfig config, StorageEngine storage) {
    if (!storage.filesOfReplica(config.dataDirectory()).isEmpty()) {
      throw new StartException(
          config.dataDirectory() + " already contains a replica. Start it with 'quorate serve'");
    }
    if (config.joins() || !config.members().containsKey(config.node())) {
      throw new ConfigurationException(
          config.node()
              + " is not an initial member. A replica that joins needs no initialization");
    }
  }

  private static void writeFiles(
      StorageEngine.Opened files, List<NodeId> members, GroupIdentity id) {
    SmallFile file = files.members();
    if (file == null) {
      throw new StartException("this storage engine does not support creating a group explicitly");
    }
    var _ = files.log().recover(null, 1); // Creates the empty log.
    DirectoryTools.initialize(file, members, id);
  }
}
