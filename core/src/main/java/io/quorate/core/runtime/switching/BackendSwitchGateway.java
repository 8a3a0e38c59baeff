// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.switching;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Role;
import io.quorate.core.apply.LogSealTracker;
import io.quorate.core.client.ProxyClient;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupPast;
import io.quorate.core.group.LogSeal;
import io.quorate.core.lifecycle.LifecycleState;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.LocalGateway;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.protocol.StopReason;
import io.quorate.core.runtime.replica.Replica;
import io.quorate.core.session.Nonce;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Answers requests about a backend switch, and forwards all others to the running replica.
 *
 * @param memberChanges the number of membership changes that have been forwarded
 */
record BackendSwitchGateway(
    GroupId group,
    NodeId self,
    ReplicaLifecycle owner,
    BackendSwitchValidator validator,
    BackendSwitchWorker worker,
    AtomicLong memberChanges)
    implements LocalGateway, ProxyClient.Source {
  private static final Refusal OVERTAKEN =
      Refusal.of(RefusalCode.OVERLOADED, "another membership change came first; try again");

  @Override
  public @Nullable ProxyClient proxy() {
    return owner.proxy();
  }

  /** Returns the running replica. If there is none, rejects the call and returns null. */
  private @Nullable Replica replicaFor(ReplySink sink, long tag) {
    Replica replica = owner.replica();
    if (replica == null) {
      String halted = owner.haltReason();
      ReplyUtils.reject(
          sink,
          tag,
          halted == null ? LogSealTracker.SWITCHING : Refusal.of(RefusalCode.HALTED, halted));
    }
    return replica;
  }

  @Override
  public void submit(SubmitRequest command, ReplySink sink, long tag) {
    Replica replica = replicaFor(sink, tag);
    if (replica != null) {
      replica.gateway().submit(command, sink, tag);
    }
  }

  @Override
  public void read(ReadConsistency consistency, byte[] query, ReplySink sink, long tag) {
    Replica replica = replicaFor(sink, tag);
    if (replica != null) {
      replica.gateway().read(consistency, query, sink, tag);
    }
  }

  @Override
  public void findSession(long session, Nonce nonce, ReplySink sink, long tag) {
    Replica replica = replicaFor(sink, tag);
    if (replica != null) {
      replica.gateway().findSession(session, nonce, sink, tag);
    }
  }

  @Override
  public void admin(AdminCommand command, ReplySink sink, long tag) {
    Replica replica = replicaFor(sink, tag);
    if (replica == null) {
      return;
    }
    if (!(command instanceof AdminCommand.ChangeMembers)) {
      replica.gateway().admin(command, sink, tag);
      return;
    }
    long earlier = memberChanges.get();
    Runnable forward =
        () -> {
          // A change that has waited must not undo one that has overtaken it.
          if (memberChanges.compareAndSet(earlier, earlier + 1)) {
            replica.gateway().admin(command, sink, tag);
          } else {
            ReplyUtils.reject(sink, tag, OVERTAKEN);
          }
        };
    if (replica.isApplyingInheritedEntries()) {
      // Wait until those entries are applied. If one of them is a seal, the protocol would
      // acknowledge a change that never takes effect.
      replica.readBarrier(
          ReadConsistency.LINEARIZABLE,
          ReplyUtils.sink(_ -> forward.run(), refusal -> ReplyUtils.reject(sink, tag, refusal)));
    } else {
      forward.run();
    }
  }

  @Override
  public void ask(Subject subject, byte[] question, ReplySink sink, long tag) {
    if (subject == Subject.DESTROY) {
      rejectIfInvalid(() -> validator.environment().destroy(question, sink, tag), sink, tag);
      return;
    }
    if (owner.lastReport() != null) {
      ReplyUtils.reject(sink, tag, Refusal.of(RefusalCode.HALTED, "the group was destroyed"));
      return;
    }
    if (subject == Subject.SWITCH) {
      rejectIfInvalid(() -> handle(BackendSwitchRequest.decode(question), sink, tag), sink, tag);
      return;
    }
    Replica replica = replicaFor(sink, tag);
    if (replica != null) {
      replica.gateway().ask(subject, question, sink, tag);
    }
  }

  private void handle(BackendSwitchRequest request, ReplySink sink, long tag) {
    switch (request) {
      case BackendSwitchRequest.Status status ->
          ReplyUtils.done(sink, tag, 0, 0, owner.status().encode());
      case BackendSwitchRequest.Announce announce -> {
        owner.onPeerChanged(announce.sender());
        handle(new BackendSwitchRequest.Status(), sink, tag);
      }
      case BackendSwitchRequest.Check check ->
          runOnWorker(
              sink,
              tag,
              replica -> {
                owner.connectToPeers();
                owner.recordCache(replica);
                BackendSwitchCheckResponse result =
                    validator.check(replica, check.target(), check.members());
                ReplyUtils.done(sink, tag, 0, 0, result.encode());
              });
      case BackendSwitchRequest.Marker marker ->
          runOnWorker(
              sink,
              tag,
              replica ->
                  ReplyUtils.done(sink, tag, 0, 0, validator.access(marker).getBytes(UTF_8)));
      case BackendSwitchRequest.Commit commit ->
          runOnWorker(sink, tag, replica -> commit(replica, commit.seal(), sink, tag));
    }
  }

  private void commit(Replica replica, LogSeal seal, ReplySink sink, long tag) {
    LogSeal latest = owner.status().seal();
    RoleChange role = replica.role();
    if (latest != null && latest.id().equals(seal.id())) {
      ReplyUtils.done(sink, tag, 0, 0, new byte[0]); // An earlier attempt succeeded.
    } else if (role.role() != Role.LEADER) {
      ReplyUtils.reject(sink, tag, Refusal.notLeader(role.leader()));
    } else if (!replica.gateway().past().ancestorsKnown()) {
      // The snapshot of the switch must contain the group id. Clients retry this code.
      ReplyUtils.reject(
          sink, tag, Refusal.of(RefusalCode.NOT_LEADER, "the group has no id yet. Try again"));
    } else {
      validator.checkSeal(replica, seal);
      replica.proposeSeal(seal, sink, tag);
    }
  }

  private void runOnWorker(ReplySink sink, long tag, Consumer<Replica> task) {
    boolean accepted =
        worker.offer(() -> {
          Replica replica = replicaFor(sink, tag);
          if (replica != null) {
            try {
              rejectIfInvalid(() -> task.accept(replica), sink, tag);
            } catch (RuntimeException | LinkageError e) {
              // The checks run plugins that the replica does not depend on yet, so it must not
              // halt.
              ReplyUtils.reject(
                  sink,
                  tag,
                  Refusal.of(RefusalCode.UNSUPPORTED, "cannot check the new backend: " + e));
            }
          }
        });
    if (!accepted) {
      ReplyUtils.reject(
          sink, tag, Refusal.of(RefusalCode.OVERLOADED, "too many pending switch requests"));
    }
  }

  private static void rejectIfInvalid(Runnable task, ReplySink sink, long tag) {
    try {
      task.run();
    } catch (IllegalArgumentException e) {
      ReplyUtils.reject(
          sink, tag, Refusal.of(RefusalCode.UNSUPPORTED, String.valueOf(e.getMessage())));
    }
  }

  @Override
  public void flush() {
    Replica replica = owner.replica();
    if (replica != null) {
      replica.gateway().flush();
    }
  }

  @Override
  public void flushHere() {
    Replica replica = owner.replica();
    if (replica != null) {
      replica.gateway().flushHere();
    }
  }

  @Override
  public Map<NodeId, String> announcedAddresses() {
    return owner.members().membership().announcedAddresses();
  }

  @Override
  public long appliedIndex() {
    Replica replica = owner.replica();
    return replica == null ? 0 : replica.gateway().appliedIndex();
  }

  @Override
  public GroupPast past() {
    Replica replica = owner.replica();
    return new GroupPast(
        replica != null && replica.gateway().past().ancestorsKnown(), owner.pastAddresses());
  }

  @Override
  public GroupHistory history() {
    return owner.members().membership().history();
  }

  @Override
  public ReplicaReport report() {
    ReplicaReport last = owner.lastReport();
    try {
      return last == null ? currentReport() : last;
    } catch (StorageFault e) {
      last = owner.lastReport(); // The files may have been closed meanwhile.
      if (last == null) {
        throw e;
      }
      return last;
    }
  }

  private ReplicaReport currentReport() {
    Replica replica = owner.replica();
    ReplicaReport report = replica == null ? null : replica.gateway().report();
    // A replica that the switch has just stopped reports itself as halted.
    if (report == null || !Objects.equals(replica, owner.replica())) {
      return reportWithoutBackend(owner.status());
    }
    if (!owner.isSwitching()) {
      return report;
    }
    return new ReplicaReport(
        group,
        report.backend(),
        report.protocol(),
        report.appliedSlot(),
        report.appliedIndex(),
        report.logBytes(),
        report.snapshot(),
        report.sessions(),
        false,
        describe(owner.status()),
        report.counters(),
        report.roles());
  }

  private ReplicaReport reportWithoutBackend(BackendSwitchStatus status) {
    SnapshotRef snapshot = status.snapshot();
    long slot = snapshot == null ? 0 : snapshot.slot();
    boolean halted = owner.isStopped();
    SortedMap<String, String> details = new TreeMap<>();
    if (owner.state() == LifecycleState.FAILED) {
      details.put(StopReason.DETAIL, StopReason.SWITCH_FAILED.label());
    }
    var protocol =
        new ReplicaStatus(
            self,
            halted ? Role.HALTED : Role.RECOVERING,
            halted ? "halted" : ReplicaStatus.SWITCHING,
            snapshot == null ? 0 : snapshot.epoch(),
            null,
            describe(status),
            slot + 1,
            slot,
            slot,
            slot,
            List.of(),
            details);
    return new ReplicaReport(
        group,
        status.backend().name(),
        protocol,
        slot,
        snapshot == null ? 0 : snapshot.lastIndex(),
        0,
        snapshot,
        0,
        false,
        describe(status),
        new TreeMap<>(),
        List.of());
  }

  private static String describe(BackendSwitchStatus status) {
    String step = "switching the backend: " + status.phase().description();
    return status.problem().isEmpty() ? step : step + " (" + status.problem() + ")";
  }
}
