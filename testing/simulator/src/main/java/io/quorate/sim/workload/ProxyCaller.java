// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.SessionOptions;
import io.quorate.api.error.ConsensusException;
import io.quorate.api.error.ConsensusException.Outcome;
import io.quorate.api.error.SessionExpired;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.client.LogClient;
import io.quorate.core.client.ProxyClient;
import io.quorate.core.client.SessionRef;
import io.quorate.core.session.Nonce;
import io.quorate.core.session.OpenSessionCommand;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A caller of the plain services. It numbers and retries its own commands, one at a time, and sends
 * each attempt through a {@link ProxyClient} for a random replica.
 */
public final class ProxyCaller {
  private static final String NAME = "proxy";
  private static final long NUMBER = 9_901;
  private static final long THINK_MEAN_NANOS = 100_000_000;
  private static final long TIMEOUT_NANOS = 3_000_000_000L;
  private static final int ATTEMPTS_MAX = 3;
  private static final SessionOptions OPTIONS =
      new SessionOptions(SessionOptions.Order.NONE, Duration.ofSeconds(30));

  private final SimCluster cluster;
  private final World world;
  private final KvWorkload workload;
  private final Ledger ledger;
  private final SimRandom random;
  private final LogClient client;
  private @Nullable SessionRef session;
  private long serial;
  private int attempts;
  private boolean busy;
  private boolean stopped;

  /** The session command that is still to be retried. */
  private @Nullable ClientOperation pending;

  /** Starts a caller whose results the workload's ledger checks. */
  public ProxyCaller(SimCluster cluster, KvWorkload workload) {
    this.workload = workload;
    this.cluster = cluster;
    this.world = cluster.world();
    this.ledger = workload.ledger();
    this.random = world.random(NAME);
    this.client = cluster.client(NAME, ClientOptions.DEFAULT);
    world.after(THINK_MEAN_NANOS, this::tick);
  }

  /** Stops making calls. */
  public void stop() {
    stopped = true;
  }

  /** Returns true if a command has no response yet. */
  public boolean isBusy() {
    return busy;
  }

  private void tick() {
    if (!stopped) {
      SimNode node = random.pick(cluster.nodes());
      node.ask(local -> call(new ProxyClient(client, local, () -> leaderOf(node), "kv", 1 << 20)));
      world.after(1 + random.exponential(THINK_MEAN_NANOS), this::tick);
    }
  }

  private static @Nullable NodeId leaderOf(SimNode node) {
    var status = node.status();
    return status == null ? null : status.leader();
  }

  private void call(ProxyClient proxy) {
    if (busy || stopped || workload.profile().isQuiet()) {
      return;
    }
    SessionRef own = session;
    int roll = random.below(100);
    if (own == null) {
      open(proxy);
    } else if (pending != null || roll < 50) {
      submit(proxy, own);
    } else if (roll < 65) {
      ClientOperation write = begin(null);
      busy = true;
      proxy
          .submitOnce(encode(write), TIMEOUT_NANOS)
          .whenComplete((receipt, failure) -> {
            busy = false;
            ledger.onCommandComplete(write, receipt, failure);
          });
    } else if (roll < 95) {
      read(proxy, roll < 85);
    } else {
      session = null;
      proxy.closeSession(own, TIMEOUT_NANOS);
    }
  }

  private void open(ProxyClient proxy) {
    Nonce nonce = new Nonce(random.nextLong(), random.nextLong());
    busy = true;
    proxy
        .openSession(nonce, OPTIONS, TIMEOUT_NANOS)
        .whenComplete((receipt, failure) -> {
          busy = false;
          if (failure == null) {
            var opened = OpenSessionCommand.decodeResult(receipt.result());
            session = new SessionRef(opened.group(), opened.session(), nonce);
          }
        });
  }

  private void submit(ProxyClient proxy, SessionRef own) {
    attempts = pending == null ? 1 : attempts + 1;
    ClientOperation write = pending == null ? begin(null) : pending;
    pending = null;
    busy = true;
    // A short deadline ends the call while its command is in flight.
    long timeoutNanos = random.logBetween(100_000, TIMEOUT_NANOS);
    proxy
        .submit(own, write.ordinal, write.ordinal, encode(write), timeoutNanos)
        .whenComplete((receipt, failure) -> {
          busy = false;
          ConsensusException error = failure == null ? null : SimClient.unwrap(failure);
          if (error instanceof SessionExpired) {
            session = null;
          }
          if (error != null
              && error.outcome() == Outcome.INDETERMINATE
              && attempts < ATTEMPTS_MAX) {
            world.coverage().hit("proxy.retried");
            pending = write;
          } else if (error != null && attempts > 1) {
            // An error covers only its own call, not the earlier ones.
            ledger.onFailure(write, Outcome.INDETERMINATE, error.getClass().getSimpleName());
          } else {
            ledger.onCommandComplete(write, receipt, failure);
          }
        });
  }

  private void read(ProxyClient proxy, boolean linearizable) {
    ReadConsistency consistency =
        linearizable ? ReadConsistency.LINEARIZABLE : ReadConsistency.local(0);
    ClientOperation read = begin(consistency);
    byte[] query = SimKvStateMachine.queryOf(read.key);
    var response =
        linearizable
            ? proxy.read(query, TIMEOUT_NANOS)
            : proxy.askLocal((replica, sink) -> replica.read(consistency, query, sink, 0));
    response.whenComplete((receipt, failure) -> {
      if (failure == null) {
        KvAnswer answer = KvAnswer.decode(receipt.result());
        ledger.onSuccess(read, answer.index(), answer);
      } else {
        ledger.onCommandComplete(read, null, failure);
      }
    });
  }

  /** Records the start of a read, or of a write if the consistency is null. */
  private ClientOperation begin(@Nullable ReadConsistency consistency) {
    long id = NUMBER << 32 | ++serial;
    KvCommand command = consistency == null ? put(id) : null;
    var operation =
        new ClientOperation(
            NAME, id, command, consistency, 0, 0, false, serial, world.now(), ledger.knownIndex());
    ledger.onInvoke(operation);
    return operation;
  }

  private static KvCommand put(long id) {
    return new KvCommand(KvCommand.Op.PUT, id, true, 0, id, 0, 0);
  }

  private static byte[] encode(ClientOperation write) {
    return put(write.id).encode();
  }
}
