// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import com.google.protobuf.ByteString;
import io.quorate.api.NodeId;
import io.quorate.grpc.ConnectionFailureReason;
import io.quorate.grpc.ConnectionFailureReason.Kind;
import io.quorate.grpc.codec.GrpcMethodDescriptors;
import io.quorate.grpc.proto.PeerHello;
import io.quorate.node.config.Endpoint;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Builds and validates the handshake messages that replicas exchange. */
final class PeerHandshaker {
  private PeerHandshaker() {}

  static PeerHello createHello(PeerConfig config, byte[] replicaState) {
    return PeerHello.newBuilder()
        .setProtocolVersion(GrpcMethodDescriptors.PROTOCOL_VERSION)
        .setGroup(config.group().value())
        .setNode(config.self().value())
        .setIncarnationHigh(config.runId().getMostSignificantBits())
        .setIncarnationLow(config.runId().getLeastSignificantBits())
        .setConfigurationHash(config.configurationHash())
        .setBackendGeneration(config.generation())
        .setReplicaState(ByteString.copyFrom(replicaState))
        .build();
  }

  /** Returns the sender's name, or null if it is invalid or is this replica's own name. */
  static @Nullable NodeId sender(PeerConfig config, PeerHello theirs) {
    try {
      NodeId sender = NodeId.of(theirs.getNode());
      return sender.equals(config.self()) ? null : sender;
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  /**
   * Returns true if the replica must see the handshake. Another backend or other settings can be
   * the result of another history, which only the replica can detect.
   */
  static boolean concernsReplica(@Nullable ConnectionFailureReason mismatch) {
    return mismatch == null
        || mismatch.kind() == Kind.NOT_READY
        || mismatch.kind() == Kind.OTHER_CONFIGURATION;
  }

  /**
   * Checks that a peer is compatible. The most fundamental mismatch is reported first.
   *
   * @param expected the dialed peer, or null for an inbound connection
   * @param members the member addresses known to this replica
   * @return the mismatch, or null if there is none
   */
  static @Nullable ConnectionFailureReason check(
      PeerConfig config,
      @Nullable NodeId expected,
      SortedMap<NodeId, Endpoint> members,
      PeerHello theirs) {
    String self = config.self().value();
    String peer = theirs.getNode();
    if (theirs.getProtocolVersion() != GrpcMethodDescriptors.PROTOCOL_VERSION) {
      return new ConnectionFailureReason(
          Kind.OTHER_VERSION,
          ("%s uses peer protocol version %s, but %s uses %s. Run the same release on both"
                  + " sides")
              .formatted(
                  peer, theirs.getProtocolVersion(), self, GrpcMethodDescriptors.PROTOCOL_VERSION));
    }
    if (!theirs.getGroup().equals(config.group().value())) {
      return new ConnectionFailureReason(
          Kind.OTHER_GROUP,
          ("%s belongs to group \"%s\", but %s belongs to group \"%s\"."
                      + " Correct quorate.group or the addresses")
                  .formatted(peer, theirs.getGroup(), self, config.group())
              + " in quorate.members");
    }
    if (expected != null && !expected.value().equals(peer)) {
      return new ConnectionFailureReason(
          Kind.OTHER_NODE,
          ("found node %s at %s, but %s expected node %s at that address."
                  + " Correct the addresses in quorate.members")
              .formatted(peer, members.get(expected), self, expected));
    }
    if (theirs.getBackendGeneration() != config.generation()) {
      String behind = theirs.getBackendGeneration() < config.generation() ? peer : self;
      return new ConnectionFailureReason(
          Kind.NOT_READY, behind + " has not completed the backend switch yet");
    }
    NodeId sender = sender(config, theirs);
    // A replica that sends its state is checked against the membership in the log instead.
    if (sender == null || (!members.containsKey(sender) && theirs.getReplicaState().isEmpty())) {
      return new ConnectionFailureReason(
          Kind.OTHER_NODE,
          "node %s is not among the peers of %s (members: %s). Correct quorate.members"
              .formatted(peer, self, members.keySet()));
    }
    String ours = config.configurationHash();
    String others = theirs.getConfigurationHash();
    if (!others.equals(ours)) {
      return new ConnectionFailureReason(
          Kind.OTHER_CONFIGURATION,
          "configuration mismatch: %s has hash %s, but %s has %s. Use the same settings on all members,"
                  .formatted(peer, others, self, ours)
              + " except for node-specific ones, and restart");
    }
    return null;
  }
}
