// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.NodeId;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupHistory.Relation;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The history whose replicas may serve a client. The client sends it with its calls, and replicas
 * of any other history reject them. Thread-safe.
 *
 * <p>A client in a replica's process expects that replica's history. A remote client learns the
 * history from the members. It follows a descendant, and never returns to an ancestor. It moves to
 * an unrelated history only if the group appears to have been deleted and created again.
 */
public final class ExpectedHistory {
  /**
   * The response from the address of one member.
   *
   * @param responder the name of the replica that listens at this address
   */
  public record Response(NodeId member, NodeId responder, GroupHistory history) {}

  private final Set<NodeId> configured;
  private final Supplier<GroupHistory> local;
  private final CompletableFuture<Void> ready = new CompletableFuture<>();

  /** The last known history of the local replica, which may report none during a backend switch. */
  private volatile @Nullable GroupHistory own;

  private volatile @Nullable GroupHistory learned;

  /** Whether a majority has reported the learned history. Until then, it may be outvoted. */
  private volatile boolean confirmed;

  /** Whether the configured names are arbitrary, as for the address of a load balancer. */
  private boolean ignoreNames;

  private ExpectedHistory(Set<NodeId> configured, Supplier<GroupHistory> local) {
    this.configured = Set.copyOf(configured);
    this.local = local;
  }

  /** Creates the expectation of a remote client with the given configured members. */
  public static ExpectedHistory ofRemoteClient(Set<NodeId> configured) {
    return new ExpectedHistory(configured, () -> GroupHistory.UNKNOWN);
  }

  /** Creates the expectation of a replica that acts as a remote client until it has been added. */
  public static ExpectedHistory ofJoiningReplica(
      Set<NodeId> configured, Supplier<GroupHistory> local) {
    return new ExpectedHistory(configured, local);
  }

  /** Creates the expectation of a member, which trusts only its own history. */
  public static ExpectedHistory ofMember(Supplier<GroupHistory> local) {
    ExpectedHistory expected = new ExpectedHistory(Set.of(), local);
    expected.own = GroupHistory.UNKNOWN;
    expected.ready.complete(null);
    return expected;
  }

  /**
   * Returns the expected history, or null if any replica may serve the client. A history without an
   * id matches no replica.
   */
  public @Nullable GroupHistory current() {
    GroupHistory latest = local.get();
    if (latest.id().isKnown() && !latest.equals(own)) {
      own = latest;
    }
    return own == null ? learned : own;
  }

  /** Returns a future that completes when the client may send its first call. */
  public CompletableFuture<Void> ready() {
    return ready;
  }

  /** Returns true if the members should be asked for their history even while calls succeed. */
  public boolean needsConfirmation() {
    return !ready.isDone() || (own == null && !confirmed);
  }

  /** Returns true if a replica reports a history, and it is not the expected one. */
  public boolean excludes(GroupHistory reported) {
    GroupHistory expected = current();
    return expected != null
        && reported.id().isKnown()
        && reported.relationTo(expected) != Relation.SAME;
  }

  /**
   * Evaluates the responses to one query of all members.
   *
   * @param complete whether all other requests have failed
   */
  public void update(List<Response> responses, boolean complete) {
    learn(responses.stream().filter(each -> each.history.id().isKnown()).toList(), complete);
    if (complete || learned != null) {
      ready.complete(null);
    }
  }

  private synchronized void learn(List<Response> responses, boolean complete) {
    boolean gone =
        complete && responses.stream().noneMatch(each -> relationOf(each) == Relation.SAME);
    for (Response response : responses) {
      if (2 * votesFor(response, responses) > configured.size()) {
        boolean accepted =
            switch (relationOf(response)) {
              case SAME, DESCENDANT, UNKNOWN -> true;
              case UNRELATED -> gone || !confirmed;
              case ANCESTOR -> false;
            };
        if (accepted) {
          adopt(response);
          confirmed = true;
        }
      }
    }
    if (learned == null && complete && !responses.isEmpty()) {
      Response best =
          Collections.max(responses, Comparator.comparingLong(each -> votesFor(each, responses)));
      ignoreNames = votesFor(best, responses) == 0;
      adopt(best);
    }
    for (Response response : responses) {
      // A descendant under another name may be a test system that was restored from a backup.
      if (relationOf(response) == Relation.DESCENDANT && (gone || hasExpectedName(response))) {
        adopt(response);
      }
    }
  }

  private void adopt(Response response) {
    // A restored replica omits its ancestors until it has seen a quorum. Do not forget them.
    if (relationOf(response) != Relation.SAME || !response.history.ancestors().isEmpty()) {
      learned = response.history;
    }
  }

  private Relation relationOf(Response response) {
    GroupHistory known = learned;
    return known == null ? Relation.UNKNOWN : response.history.relationTo(known);
  }

  private long votesFor(Response candidate, List<Response> responses) {
    return responses.stream()
        .filter(each -> configured.contains(each.member) && hasExpectedName(each))
        .filter(each -> each.history.relationTo(candidate.history) == Relation.SAME)
        .count();
  }

  private boolean hasExpectedName(Response response) {
    return ignoreNames || response.member.equals(response.responder);
  }
}
