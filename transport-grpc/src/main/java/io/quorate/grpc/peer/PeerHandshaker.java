// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import com.google.protobuf.ByteString;
import io.quorate.api.NodeId;
import io.quorate.core.greeting.Admission;
import io.quorate.core.greeting.Greeting;
import io.quorate.core.greeting.Handshake;
import io.quorate.core.greeting.Met;
import io.quorate.core.greeting.Start;
import io.quorate.core.greeting.Starts;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.StateMachineInfo;
import io.quorate.grpc.ConnectionFailureReason;
import io.quorate.grpc.ConnectionFailureReason.Kind;
import io.quorate.grpc.Endpoint;
import io.quorate.grpc.codec.GrpcMethodDescriptors;
import io.quorate.grpc.codec.PeerFrame;
import io.quorate.grpc.proto.MetReplica;
import io.quorate.grpc.proto.PeerHello;
import java.util.SortedMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Builds and validates the handshake messages that replicas exchange. */
final class PeerHandshaker {
  private PeerHandshaker() {}

  /**
   * Builds a handshake that omits the replica's state. It is sent to an incompatible peer so that
   * the peer can report the mismatch too.
   */
  static PeerFrame.Hello createHello(PeerConfig config) {
    return createHello(config, new Handshake(Greeting.NOTHING));
  }

  static PeerFrame.Hello createHello(PeerConfig config, Handshake handshake) {
    Greeting replicaState = handshake.greeting();
    PeerHello.Builder hello =
        PeerHello.newBuilder()
            .setProtocolVersion(GrpcMethodDescriptors.PROTOCOL_VERSION)
            .setGroup(config.group().value())
            .setNode(config.self().value())
            .setIncarnationHigh(config.runId().getMostSignificantBits())
            .setIncarnationLow(config.runId().getLeastSignificantBits())
            .setConfigurationHash(config.configurationHash())
            .setBackendGeneration(config.generation())
            .setExtension(ByteString.copyFrom(handshake.extension()))
            .setGroupId(replicaState.identity().value())
            .setStateMachineVersion(replicaState.stateMachine().version())
            .setVerifiesResults(replicaState.stateMachine().verifiesResults());
    Starts starts = replicaState.starts();
    if (!starts.isEmpty()) {
      hello
          .setStarts(
              io.quorate.grpc.proto.Starts.newBuilder()
                  .setGeneration(starts.generation())
                  .setFirst(starts.first())
                  .addAllIds(starts.ids()))
          .setRecovering(replicaState.recovering())
          .setLastSlot(replicaState.lastSlot());
    }
    Met receiver = replicaState.receiver();
    if (receiver != null) {
      hello.setReceiver(
          MetReplica.newBuilder()
              .setGeneration(receiver.last().generation())
              .setNumber(receiver.last().number())
              .setId(receiver.last().id())
              .setAcknowledgedSlot(receiver.acknowledgedSlot()));
    }
    Admission admission = replicaState.admission();
    if (admission.word() != Admission.Word.UNTOLD) {
      hello.setAdmission(
          io.quorate.grpc.proto.Admission.newBuilder()
              .setWord(io.quorate.grpc.proto.Admission.Word.valueOf(admission.word().name()))
              .setSlot(admission.slot())
              .setLine(admission.line()));
    }
    return new PeerFrame.Hello(hello.build());
  }

  /** Extracts the replica state that a peer reported in its handshake. */
  static Handshake replicaState(PeerHello theirs) {
    return new Handshake(greeting(theirs), theirs.getExtension().toByteArray());
  }

  private static Greeting greeting(PeerHello theirs) {
    MetReplica peerRecord = theirs.getReceiver();
    return new Greeting(
        theirs.hasStarts()
            ? new Starts(
                theirs.getStarts().getGeneration(),
                theirs.getStarts().getFirst(),
                theirs.getStarts().getIdsList())
            : Starts.NONE,
        theirs.getRecovering(),
        theirs.getLastSlot(),
        theirs.hasReceiver()
            ? new Met(
                new Start(peerRecord.getGeneration(), peerRecord.getNumber(), peerRecord.getId()),
                peerRecord.getAcknowledgedSlot())
            : null,
        admission(theirs),
        new GroupIdentity(theirs.getGroupId()),
        new StateMachineInfo(theirs.getStateMachineVersion(), theirs.getVerifiesResults()));
  }

  /** Returns the random id of the process that sent the handshake. */
  static UUID runId(PeerHello theirs) {
    return new UUID(theirs.getIncarnationHigh(), theirs.getIncarnationLow());
  }

  private static Admission admission(PeerHello theirs) {
    io.quorate.grpc.proto.Admission.Word admissionStatus = theirs.getAdmission().getWord();
    return admissionStatus == io.quorate.grpc.proto.Admission.Word.UNRECOGNIZED
        ? Admission.UNTOLD
        : new Admission(
            theirs.getAdmission().getSlot(),
            Admission.Word.valueOf(admissionStatus.name()),
            theirs.getAdmission().getLine());
  }

  /**
   * Returns true if the handshake includes membership information. If so, the transport leaves the
   * membership check to the replica. See {@link Greeting}.
   */
  private static boolean hasMembership(PeerHello theirs) {
    return admission(theirs).word() != Admission.Word.UNTOLD;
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
    if (sender == null || !(members.containsKey(sender) || hasMembership(theirs))) {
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
