// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.NodeId;
import io.quorate.api.effect.PendingEffect;
import io.quorate.api.error.CommandRejected;
import io.quorate.core.client.LogClient;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.MemberChange;
import io.quorate.core.outbox.EffectPage;
import io.quorate.core.outbox.Origin;
import io.quorate.core.outbox.Settlement;
import io.quorate.core.outbox.WaitingEffect;
import io.quorate.core.port.Gateway;
import io.quorate.core.version.UpgradeRequest;
import io.quorate.node.config.Endpoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Administers the members, effects and state machine version of a group. Obtain it from {@link
 * QuorateClient#admin}. It is thread-safe.
 *
 * <p>A membership change is sent once, to the given leader, and fails with {@link
 * io.quorate.api.error.NotLeader} if that replica is not the leader. It completes when the request
 * is in the log. A new member votes only after it has caught up, and then appears in {@link
 * #voters}. Requests about effects and versions are routed to the leader automatically. A malformed
 * effect id causes an {@link IllegalArgumentException}.
 */
public final class GroupAdmin {
  /** The active version before and after an upgrade. They are equal if nothing had to change. */
  public record VersionChange(int from, int to) {}

  private final QuorateClient client;
  private final LogClient log;
  private final boolean force;

  GroupAdmin(QuorateClient client, LogClient log, boolean force) {
    this.client = client;
    this.log = log;
    this.force = force;
  }

  /**
   * Returns a view that skips safety checks. It changes the membership even if the group may lose
   * its quorum, upgrades even if the version of a voter is unknown, and retries overtaken effects.
   */
  public GroupAdmin forced() {
    return new GroupAdmin(client, log, true);
  }

  /** Returns the voters in the latest committed configuration known to the given replica. */
  public CompletableFuture<List<NodeId>> voters(NodeId replica) {
    return client.group(replica).thenApply(view -> view.configuration().voters());
  }

  /** Adds a replica that votes once it has caught up. */
  public CompletableFuture<Void> addVoter(NodeId leader, NodeId node, Endpoint address) {
    return change(leader, new MemberChange.Add(node, address.toString(), false));
  }

  /** Adds a replica that receives the log but does not vote. */
  public CompletableFuture<Void> addLearner(NodeId leader, NodeId node, Endpoint address) {
    return change(leader, new MemberChange.Add(node, address.toString(), true));
  }

  /** Adds {@code node}, which replaces {@code old} as a voter after catching up. */
  public CompletableFuture<Void> replace(NodeId leader, NodeId old, NodeId node, Endpoint address) {
    return change(leader, new MemberChange.Replace(old, node, address.toString()));
  }

  /** Removes a voter or learner. */
  public CompletableFuture<Void> remove(NodeId leader, NodeId node) {
    return change(leader, new MemberChange.Remove(node));
  }

  /** Changes the address of a member. */
  public CompletableFuture<Void> move(NodeId leader, NodeId node, Endpoint address) {
    return change(leader, new MemberChange.Move(node, address.toString()));
  }

  private CompletableFuture<Void> change(NodeId leader, MemberChange change) {
    return client.changeMembers(leader, new ChangeRequest(change, null, force));
  }

  /**
   * Activates a version of the state machine, which cannot be undone. The request is retried until
   * the client's timeout. Repeating it is harmless.
   *
   * @param version the version to activate, or 0 for the highest version that any voter supports
   * @return a future that fails with {@link io.quorate.api.error.ReadRefused} if a voter does not
   *     support the version, or a higher one is active, and with {@link
   *     io.quorate.api.error.Indeterminate} if the version may have been activated
   */
  public CompletableFuture<VersionChange> upgrade(int version) {
    return send(new UpgradeRequest(version, force, false));
  }

  /** Performs a dry run of {@link #upgrade}. */
  public CompletableFuture<VersionChange> checkUpgrade(int version) {
    return send(new UpgradeRequest(version, force, true));
  }

  private CompletableFuture<VersionChange> send(UpgradeRequest request) {
    return log.upgrade(request)
        .thenApply(UpgradeRequest.Result::decode)
        .thenApply(result -> new VersionChange(result.from(), result.to()));
  }

  /** Lists all pending effects, oldest first. A long list is read in pages, not atomically. */
  public CompletableFuture<List<PendingEffect>> effects() {
    return collect(new Origin(0, 0), false, new ArrayList<>());
  }

  /** Lists the effects that have become dead letters. They are a subset of {@link #effects}. */
  public CompletableFuture<List<PendingEffect>> deadLetters() {
    return collect(new Origin(0, 0), true, new ArrayList<>());
  }

  /** Looks up an effect. The result is empty if the effect is not pending. */
  public CompletableFuture<Optional<PendingEffect>> effect(String id) {
    Origin origin = Origin.parse(id);
    Origin previous =
        origin.ordinal() > 0
            ? new Origin(origin.index(), origin.ordinal() - 1)
            : new Origin(origin.index() - 1, Integer.MAX_VALUE);
    return fetchPage(previous, false)
        .thenApply(page ->
            page.effects().stream()
                .filter(effect -> effect.origin().equals(origin))
                .map(effect -> describe(effect, page.timeNanos()))
                .findFirst());
  }

  /**
   * Resets an effect's failure count and schedules it for an immediate retry. Returns false if it
   * is not pending.
   *
   * @return a future that fails with {@link CommandRejected} and the reason {@code OVERTAKEN} if
   *     the effect is {@linkplain PendingEffect#overtaken overtaken}, unless this view is {@link
   *     #forced}
   */
  public CompletableFuture<Boolean> retryEffect(String id) {
    return settle(new Settlement.Again(Origin.parse(id), force));
  }

  /** Discards an effect. Returns false if it is not pending. */
  public CompletableFuture<Boolean> dropEffect(String id) {
    return settle(new Settlement.Dropped(Origin.parse(id)));
  }

  private CompletableFuture<Boolean> settle(Settlement request) {
    return log.settle(request)
        .thenApply(result -> {
          if (result == Settlement.Result.OVERTAKEN) {
            throw new CommandRejected(
                result,
                "later effects with the key of effect "
                    + request.origin()
                    + " may have been executed. Drop it, or call forced().retryEffect to execute"
                    + " it out of order");
          }
          return result == Settlement.Result.CHANGED;
        });
  }

  private CompletableFuture<EffectPage> fetchPage(Origin after, boolean deadOnly) {
    return log.ask(Gateway.Subject.EFFECTS, new EffectPage.Query(after, deadOnly).encode())
        .thenApply(EffectPage::decode);
  }

  private CompletableFuture<List<PendingEffect>> collect(
      Origin after, boolean deadOnly, List<PendingEffect> found) {
    return fetchPage(after, deadOnly)
        .thenCompose(page -> {
          page.effects().forEach(effect -> found.add(describe(effect, page.timeNanos())));
          return page.more() && !page.effects().isEmpty()
              ? collect(page.effects().getLast().origin(), deadOnly, found)
              : CompletableFuture.completedFuture(found);
        });
  }

  private static PendingEffect describe(WaitingEffect effect, long nowNanos) {
    return new PendingEffect(
        effect.origin().toString(),
        effect.effect(),
        Duration.ofNanos(Math.max(0, nowNanos - effect.emittedNanos())),
        effect.failures(),
        Duration.ofNanos(Math.max(0, effect.notBeforeNanos() - nowNanos)),
        effect.dead(),
        effect.trouble(),
        effect.isOvertaken());
  }
}
