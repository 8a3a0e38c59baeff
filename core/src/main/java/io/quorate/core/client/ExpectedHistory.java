// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.NodeId;
import io.quorate.core.client.ReplicaConnector.Identity;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupHistory.Relation;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.identity.AddressVote;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The history whose replicas may serve a client. The client sends it with its calls, and replicas
 * of any other history reject them. Thread-safe.
 *
 * <p>A client in a replica's process expects that replica's history. A remote client is given the
 * group id, or learns it once. It then follows restores and forced recoveries, but never moves to
 * an ancestor or to an unrelated history.
 */
public final class ExpectedHistory {
  /**
   * The response from one address.
   *
   * @param member the name that the client expected there
   */
  public record Response(NodeId member, String address, Identity found) {
    GroupHistory history() {
      return found.history();
    }
  }

  private final Set<String> configured;
  private final @Nullable Supplier<GroupHistory> local;
  private final CompletableFuture<Void> ready = new CompletableFuture<>();

  /** The last known history of the local replica, which may report none during a backend switch. */
  private volatile GroupHistory own = GroupHistory.UNKNOWN;

  private volatile GroupHistory learned;
  private volatile long seenIndex;
  private volatile @Nullable String doubt;
  private volatile @Nullable String lossReason;

  private ExpectedHistory(
      Set<String> configured, GroupIdentity given, @Nullable Supplier<GroupHistory> local) {
    this.configured = Set.copyOf(configured);
    this.learned = GroupHistory.of(given);
    this.local = local;
    if (!lacksId()) {
      ready.complete(null);
    }
  }

  /**
   * Creates the expectation of a remote client.
   *
   * @param configured the addresses that the user gave
   * @param given the group id that the user gave, which may be unknown
   */
  public static ExpectedHistory ofRemoteClient(Set<String> configured, GroupIdentity given) {
    return new ExpectedHistory(configured, given, null);
  }

  /** Creates the expectation of a replica that acts as a remote client until it has been added. */
  public static ExpectedHistory ofJoiningReplica(
      NodeId self, Map<NodeId, String> members, GroupIdentity given, Supplier<GroupHistory> local) {
    Map<NodeId, String> others = new HashMap<>(members);
    others.remove(self);
    return new ExpectedHistory(Set.copyOf(others.values()), given, local);
  }

  /** Creates the expectation of a member, which trusts only its own history. */
  public static ExpectedHistory ofMember(Supplier<GroupHistory> local) {
    return new ExpectedHistory(Set.of(), GroupIdentity.UNKNOWN, local);
  }

  /** Returns the expected history. While its id is unknown, it matches no replica. */
  public GroupHistory current() {
    GroupHistory latest = local == null ? own : local.get();
    if (latest.id().isKnown() && !latest.equals(own)) {
      own = latest;
    }
    return own.id().isKnown() ? own : learned;
  }

  /** Returns a future that completes when the client may send its first call. */
  public CompletableFuture<Void> ready() {
    return ready;
  }

  /** Returns the highest index that the expected history has shown to a remote client. */
  public long seenIndex() {
    return seenIndex;
  }

  /** Records an index from a response. A race may keep a lower one, which is harmless. */
  void onSeen(long index) {
    if (local == null && index > seenIndex) {
      seenIndex = index;
    }
  }

  /** Returns true if the client must still learn its group id from the members. */
  boolean isLearning() {
    return !ready.isDone() || lacksId();
  }

  private boolean lacksId() {
    return !configured.isEmpty() && !current().id().isKnown();
  }

  /** Returns why the replicas that respond do not identify the group, or null. */
  public @Nullable String doubt() {
    return lacksId() ? doubt : null;
  }

  /** Returns why the client can never use its group again, or null. */
  @Nullable String lossReason() {
    return lossReason;
  }

  /** Records that a replica has proved that the group was rolled back. */
  void onRolledBack(String reason) {
    lossReason = reason;
  }

  /** Returns true if a replica reports a history, and it is not the expected one. */
  public boolean excludes(GroupHistory reported) {
    return reported.id().isKnown() && reported.relationTo(current()) != Relation.SAME;
  }

  /**
   * Evaluates the responses to one query of all members.
   *
   * @param complete whether all other requests have failed
   */
  public void update(List<Response> all, boolean complete) {
    List<Response> responses = all.stream().filter(each -> each.history().id().isKnown()).toList();
    synchronized (this) {
      if (lacksId()) {
        learn(responses, complete);
      }
      boolean gone = complete && responses.stream().noneMatch(each -> has(each, Relation.SAME));
      for (Response response : responses) {
        // A descendant under another name may be a test system that was restored from a backup.
        if ((has(response, Relation.DESCENDANT) && (gone || hasExpectedName(response)))
            || (gone && isSibling(response) && hasMajority(response, responses, false))) {
          follow(response.history());
        } else if (has(response, Relation.SAME) && !response.history().ancestors().isEmpty()) {
          learned = response.history();
        }
      }
    }
    if (complete || !lacksId()) {
      ready.complete(null);
    }
  }

  private void follow(GroupHistory recovered) {
    seenIndex = 0; // Reset it first, so that no connection sends it with the new id.
    learned = recovered;
  }

  private void learn(List<Response> responses, boolean complete) {
    for (Response response : responses) {
      if (hasMajority(response, responses, complete)) {
        learned = response.history();
        return;
      }
    }
    if (complete) {
      doubt = responses.isEmpty() ? null : describeDoubt(responses.getFirst());
    }
  }

  private boolean hasMajority(Response candidate, List<Response> responses, boolean countsListed) {
    List<AddressVote> votes = responses.stream().map(each -> voteOf(each, countsListed)).toList();
    return AddressVote.hasMajority(candidate.history().id(), configured, votes);
  }

  private AddressVote voteOf(Response response, boolean countsListed) {
    List<String> listed = new ArrayList<>();
    if (countsListed) {
      listed.addAll(response.found.members().values());
      listed.addAll(response.found.announced().values());
      listed.addAll(response.found.past().addresses());
    }
    return new AddressVote(
        response.address, hasExpectedName(response), response.history().id(), listed);
  }

  private String describeDoubt(Response response) {
    return ("cannot tell which group is meant, because no group has had a majority of the %s"
            + " configured members. Node %s at %s has group id %s. If that is the right group,"
            + " set group-id to it. Otherwise correct the names and addresses, or wait for the"
            + " other members")
        .formatted(
            configured.size(), response.found.node(), response.address, response.history().id());
  }

  /**
   * Gives up if an unrelated group has taken a majority of the members' current addresses.
   *
   * @param responses those of all addresses that a finished search has tried
   * @param current the addresses at which the client last knew its members
   */
  void checkReplaced(List<Response> responses, Set<String> current) {
    if (local != null || responses.stream().anyMatch(each -> has(each, Relation.SAME))) {
      return;
    }
    List<GroupIdentity> others =
        responses.stream()
            .filter(each -> has(each, Relation.UNRELATED) && each.found.past().ancestorsKnown())
            .filter(each -> !isSibling(each))
            .filter(each -> current.contains(each.address) && hasExpectedName(each))
            .map(each -> each.history().id())
            .toList();
    for (GroupIdentity other : others) {
      if (2 * others.stream().filter(other::equals).count() > current.size()) {
        lossReason =
            ("this client belongs to group id %s, but its members run an unrelated group with"
                    + " id %s. To use that group, connect again with no group-id or with its id")
                .formatted(learned.id(), other);
      }
    }
  }

  /** A backup from before an earlier restore gives a sibling of that restore. */
  private boolean isSibling(Response response) {
    return has(response, Relation.UNRELATED)
        && !Collections.disjoint(response.history().ancestors(), learned.ancestors());
  }

  private boolean has(Response response, Relation relation) {
    return response.history().relationTo(learned) == relation;
  }

  /** The name of a single address is arbitrary, because it may be a load balancer. */
  private boolean hasExpectedName(Response response) {
    return configured.equals(Set.of(response.address))
        || response.member.equals(response.found.node());
  }
}
