// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import io.quorate.api.NodeId;
import io.quorate.grpc.CertificateNames;
import io.quorate.grpc.ConnectionFailureReason;
import io.quorate.grpc.client.GrpcStatusClient;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.Network.Introduction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a peer's certificate belongs to a replica, if the access rules require it.
 *
 * <p>A lagging replica may not know a new member yet. A certificate that matches the peer's name is
 * not sufficient, because clients have such certificates too. The known members are therefore asked
 * to confirm that the peer is a member. If all of those members have left the group, an operator
 * can admit the peer by granting its certificate the {@code operate} permission.
 */
final class PeerAuthenticator {
  private static final CompletableFuture<Optional<ConnectionFailureReason>> VALID =
      CompletableFuture.completedFuture(Optional.empty());

  private final PeerConfig config;
  private final Supplier<SortedMap<NodeId, Endpoint>> members;
  private List<CompletableFuture<Optional<Introduction>>> lookup = List.of(); // guarded by this

  PeerAuthenticator(PeerConfig config, Supplier<SortedMap<NodeId, Endpoint>> members) {
    this.config = config;
    this.members = members;
  }

  /** Returns the problem with the certificate, or empty if the peer may connect with it. */
  CompletableFuture<Optional<ConnectionFailureReason>> check(NodeId peer, CertificateNames names) {
    if (config.tls() == null || !config.access().rules().namedPeers()) {
      return VALID;
    }
    SortedMap<NodeId, Endpoint> known = members.get();
    if (names.matchesReplica(peer, known) || config.access().rules().mayOperate(names)) {
      return VALID;
    }
    Optional<ConnectionFailureReason> problem = Optional.of(problem(peer, names, known.get(peer)));
    if (known.containsKey(peer)) {
      return CompletableFuture.completedFuture(problem);
    }
    CompletableFuture<Optional<ConnectionFailureReason>> result = new CompletableFuture<>();
    CompletableFuture<?>[] answers =
        queryMembers(known).stream()
            .map(response -> response.thenAccept(list -> confirm(list, peer, names, result)))
            .toArray(CompletableFuture<?>[]::new);
    var _ = CompletableFuture.allOf(answers).thenRun(() -> result.complete(problem));
    return result;
  }

  private static void confirm(
      Optional<Introduction> response,
      NodeId peer,
      CertificateNames names,
      CompletableFuture<Optional<ConnectionFailureReason>> result) {
    if (response.isPresent() && names.matchesReplica(peer, response.get().members())) {
      result.complete(Optional.empty());
    }
  }

  /**
   * Asks the known members for their member lists. Reuses a lookup that is in flight, so that
   * unknown peers cannot cause a flood of requests.
   */
  private synchronized List<CompletableFuture<Optional<Introduction>>> queryMembers(
      SortedMap<NodeId, Endpoint> known) {
    if (lookup.stream().allMatch(CompletableFuture::isDone)) {
      GrpcStatusClient client =
          new GrpcStatusClient(config.loops(), config.tls(), config.group(), null, null);
      List<CompletableFuture<Optional<Introduction>>> asked = new ArrayList<>();
      known.forEach((node, address) -> {
        if (!node.equals(config.self())) {
          asked.add(
              client
                  .fetchMembers(address, config.limits().handshakeTimeout().dividedBy(2))
                  .thenApply(response -> Optional.of(response).filter(it -> it.node().equals(node)))
                  .exceptionally(unreachable -> Optional.empty()));
        }
      });
      lookup = asked;
    }
    return lookup;
  }

  private static ConnectionFailureReason problem(
      NodeId peer, CertificateNames names, @Nullable Endpoint address) {
    String shown = String.join(", ", names.all());
    String text =
        address == null
            ? ("%s is not a member, and its certificate (%s) does not belong to any"
                    + " member. Add the node with 'quorate admin add'. If the node was added"
                    + " while this replica was offline, add the certificate's name to"
                    + " quorate.access.operate")
                .formatted(peer, shown)
            : ("the peer claims to be %s, but its certificate is for %s. Use a"
                    + " certificate for %s, or one for %s with the common name of the other"
                    + " replicas, or add its name to quorate.access.operate")
                .formatted(peer, shown, peer, address.host());
    return new ConnectionFailureReason(ConnectionFailureReason.Kind.TLS, text);
  }
}
