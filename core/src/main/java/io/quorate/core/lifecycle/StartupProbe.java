// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.lifecycle;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.LogSeal;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Collects the facts that the {@link StartupPolicy} needs. Calls may block for seconds, so the
 * policy makes only those that can affect its decision. Peers that do not respond are left out.
 */
public interface StartupProbe {
  /**
   * The answers of the configured peers.
   *
   * @param running the peers that respond
   * @param latestSeal the latest backend switch that a peer reports, or null if there is none
   */
  record PeerAnswers(List<NodeId> running, @Nullable LogSeal latestSeal) {}

  /**
   * The result of looking for a log in an object store.
   *
   * @param id the id of the live log, or null if none was found
   * @param error the reason why the store cannot be read, or null if it was read
   */
  record RemoteLog(@Nullable UUID id, @Nullable String error) {}

  /** Where a backend keeps its log, compared with the configured backend. */
  enum Location {
    /** It is the same backend, with the same object store and prefix if it uses one. */
    SAME,
    /** Only the endpoint of the object store differs. */
    OTHER_ENDPOINT,
    /** It is another backend, bucket or prefix. */
    OTHER
  }

  /** Compares a backend with the configured one. Does not block. */
  Location locate(BackendSpec backend);

  /** Queries all configured peers. */
  PeerAnswers queryPeers();

  /** Looks for a log in the configured object store. Finds none if the backend uses disks. */
  RemoteLog findConfiguredLog();

  /** Returns the configured settings of a backend, which need not be the selected one. */
  BackendSpec settingsOf(String backend);

  /** Returns true if the configuration has the object store of a backend, selected or not. */
  boolean namesStoreOf(BackendSpec backend);
}
