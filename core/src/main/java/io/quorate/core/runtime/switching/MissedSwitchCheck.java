// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.switching;

import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.LogSeal;
import io.quorate.core.identity.IdentityReport;
import io.quorate.core.identity.PeerSurvey;
import io.quorate.core.lifecycle.StartupConfig;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.port.RemoteLogManager.LogState;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a peer that reports a later generation belongs to this replica's group. An
 * instance makes one round of decisions, and reads the bucket at most once.
 *
 * <p>A replica that knows its group id compares it. An S3 replica may have no id, because it takes
 * that from a log which the switch has deleted. It then asks its bucket, and else its members.
 */
final class MissedSwitchCheck {
  private final StartupConfig config;
  private final ReplicaLifecycle owner;
  private final ReplicaEnvironment environment;
  private final BackendDirectoryManager directory;
  private final StoreGuard stores;
  private final SwitchStatusPoller peers;

  private boolean bucketRead;
  private @Nullable LogState bucket;
  private @Nullable IOException problem;

  MissedSwitchCheck(
      StartupConfig config,
      ReplicaLifecycle owner,
      ReplicaEnvironment environment,
      BackendDirectoryManager directory,
      StoreGuard stores,
      SwitchStatusPoller peers) {
    this.config = config;
    this.owner = owner;
    this.environment = environment;
    this.directory = directory;
    this.stores = stores;
    this.peers = peers;
  }

  /** Returns true if the replica may take its state from a peer whose snapshot has this seal. */
  boolean allowsFollowing(IdentityReport peer, LogSeal seal) {
    if (owner.identity().isKnown() || !directory.usesObjectStore()) {
      return owner.status().report().isOfSameGroup(peer);
    }
    LogState own = directory.storedLog();
    if (own != null && own.id().equals(seal.predecessorLog())) {
      return true;
    }
    LogState log = readBucket();
    if (log != null && !log.retired()) {
      // A replica that can read a live log finds any later seal in it. A halted one may find
      // the peer's own log, if the group has left the bucket and returned.
      return owner.haltReason() != null
          && (log.id().equals(seal.predecessorLog()) || log.id().equals(seal.id()));
    }
    if (log != null && log.id().equals(seal.predecessorLog())) {
      return true;
    }
    GroupIdentity id = directory.membersFile().identity();
    if (!id.isKnown() && log != null && (own == null || own.id().equals(log.id()))) {
      id = log.retiredBy();
    }
    return peer.history().id().equals(id)
        || (isConfiguredGroup(peer) && (!id.isKnown() || peer.history().includes(id)));
  }

  private boolean isConfiguredGroup(IdentityReport peer) {
    if (!peers.hasPolledAll()) {
      return false;
    }
    PeerSurvey survey = peers.survey(config, owner.members().membership().tombstone());
    IdentityReport found = survey.findGroup(/* needsLeader= */ true);
    if (found == null) {
      problem =
          new IOException(
              "this replica has no data, and cannot confirm the backend switch that %s reports: %s"
                  .formatted(peer.node(), survey.describeDoubt()));
    }
    return found != null && found.isOfSameGroup(peer);
  }

  /** Returns true if the directory's backend has a log in an object store that is not retired. */
  boolean hasLiveLog() {
    LogState log = readBucket();
    return log != null && !log.retired();
  }

  /** Reports why neither a peer nor the bucket could be used, if a reason is known. */
  void throwIfUndecided() throws IOException {
    if (problem != null) {
      throw problem;
    }
  }

  private @Nullable LogState readBucket() {
    RemoteLogManager log = environment.remoteLog(directory.backend());
    if (!bucketRead && log != null) {
      bucketRead = true;
      try {
        stores.require(directory.backend());
        bucket = log.state();
      } catch (IOException e) {
        problem = e; // The store may have been shut down after the switch.
      }
    }
    return bucket;
  }
}
