// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.core.group.BackendSpec;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.port.SmallFile;
import io.quorate.core.runtime.switching.BackendMetadata;
import io.quorate.core.runtime.switching.ReplicaEnvironment;
import io.quorate.node.plugin.StartException;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets an operator change the object store's endpoint after a backend switch.
 *
 * <p>If the configured endpoint differs from the recorded one, either the store has a new address
 * or the configuration is outdated. The configured endpoint is accepted only if it serves the log
 * that the switch created. It is then recorded, so that the replica never falls back to the old
 * address.
 */
final class StoreEndpointUpdater {
  private static final Logger LOG = LoggerFactory.getLogger(QuorateNode.class);

  private StoreEndpointUpdater() {}

  /**
   * Records the configured endpoint if the store has moved there. Must be called before the replica
   * starts. This call blocks.
   *
   * @throws StartException if the new endpoint cannot be checked
   */
  static void update(QuorateConfig config, ReplicaEnvironment environment) {
    SmallFile file = environment.backendFile();
    byte[] stored = file == null ? null : file.read();
    if (file == null || stored == null) {
      return;
    }
    BackendMetadata record = BackendMetadata.decode(stored);
    BackendSpec configured = BackendSpecs.of(config);
    if (BackendSpecs.differInEndpoint(configured, record.backend())
        && servesLog(environment, configured, record)) {
      file.replace(
          new BackendMetadata(record.seal(), configured, record.pending(), record.oldLogDeleted())
              .encode());
      LOG.info(
          "the object store has moved from {} to {}",
          describe(record.backend()),
          describe(configured));
    }
  }

  private static boolean servesLog(
      ReplicaEnvironment environment, BackendSpec configured, BackendMetadata record) {
    RemoteLogManager log = environment.remoteLog(configured);
    try {
      boolean found = log != null && record.seal().id().equals(log.id());
      if (!found && !BackendSpecs.isEquivalent(configured, record.seal().predecessor())) {
        LOG.warn(
            "ignoring quorate.{}.endpoint because {} does not have this group's log",
            configured.name(),
            describe(configured));
      }
      return found;
    } catch (IOException e) {
      if (BackendSpecs.isEquivalent(configured, record.seal().predecessor())) {
        return false; // The group has left this store, so it may have been shut down.
      }
      // Falling back is unsafe, because the old address may serve a stale copy of the bucket.
      throw new StartException(
          "cannot verify that the log has moved from "
              + describe(record.backend())
              + " to "
              + describe(configured)
              + ": "
              + e.getMessage()
              + ". Correct quorate."
              + configured.name()
              + ".endpoint, or try again when the store is reachable",
          e);
    }
  }

  private static String describe(BackendSpec spec) {
    String endpoint = BackendSpecs.endpoint(spec);
    return endpoint.isEmpty() ? "the default endpoint" : endpoint;
  }
}
