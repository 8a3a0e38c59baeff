// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.server;

import io.quorate.api.NodeId;
import io.quorate.core.port.Gateway;
import io.quorate.core.runtime.switching.BackendSwitchRequest;
import io.quorate.grpc.access.CallerIdentity;
import io.quorate.grpc.codec.RecordBatch;
import io.quorate.node.config.Endpoint;
import java.util.Collections;
import java.util.SortedMap;

/**
 * Allows replicas to query the status of a backend switch, and to download snapshots after it, even
 * if the access rules give them no rights as clients. This is safe because the caller could obtain
 * the same data by connecting as a peer. This class is thread-safe.
 */
final class BackendSwitchAccessPolicy {
  private volatile SortedMap<NodeId, Endpoint> unlisted = Collections.emptySortedMap();
  private volatile boolean switched;

  /** See {@link GrpcServer#serveLaggingReplicas}. */
  void onSwitch(SortedMap<NodeId, Endpoint> unlistedReplicas) {
    unlisted = unlistedReplicas;
    switched = true;
  }

  /**
   * Returns true if the call is needed to catch up with a backend switch, and the caller has the
   * credentials of a replica.
   */
  boolean allows(CallerIdentity caller, RecordBatch call) {
    if (call.type() != RecordBatch.RecordType.ASK || !caller.hasPeerCredentials(unlisted)) {
      return false;
    }
    boolean status =
        call.detail() == Gateway.Subject.SWITCH.number() && isStatusRequest(call.payload());
    boolean download = switched && call.detail() == Gateway.Subject.SNAPSHOTS.number();
    return status || download;
  }

  private static boolean isStatusRequest(byte[] payload) {
    try {
      BackendSwitchRequest request = BackendSwitchRequest.decode(payload);
      return request instanceof BackendSwitchRequest.Status
          || request instanceof BackendSwitchRequest.Announce;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }
}
