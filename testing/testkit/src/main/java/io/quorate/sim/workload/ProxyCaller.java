// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
import io.quorate.api.SessionOptions;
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
import io.quorate.sim.world.Participant;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A caller of the plain services. It numbers and retries its own commands, one at a time, and sends
 * each attempt through a {@link ProxyClient} for a random replica.
 */
public final class ProxyCaller implements Participant {
  private static final String NAME = "proxy";
  private static final int NUMBER = 9_901;
  private static final long THINK_MEAN_NANOS = 100_000_000;
  private static final long TIMEOUT_NANOS = 3_000_000_000L;
  private static final int ATTEMPTS_MAX = 3;
  private static final SessionOptions OPTIONS =
      new SessionOptions(SessionOptions.Order.NONE, Duration.ofSeconds(30));

  /** A session command, and the result of all its attempts. */
  private record Command(long sequence, byte[] bytes, CompletableFuture<Receipt> result) {}

  private final SimCluster cluster;
  private final World world;
  private final SimWorkload workload;
  private final SimRandom random;
  private final Supplier<LogClient> client;
  private @Nullable SessionRef session;
  private long serial;
  private int attempts;
  private boolean busy;
  private boolean stopped;

  /** The session command that is still to be retried. */
  private @Nullable Command pending;

  /** Why the outcome of that command is unknown. */
  private @Nullable Throwable uncertainty;

  /** Starts a caller whose results the workload checks. */
  public ProxyCaller(SimCluster cluster, SimWorkload workload) {
    this.workload = workload;
    this.cluster = cluster;
    this.world = cluster.world();
    this.random = world.random(NAME);
    this.client = workload.addClient(NAME, ClientOptions.DEFAULT);
    world.after(THINK_MEAN_NANOS, this::tick);
  }

  @Override
  public void stop() {
    stopped = true;
  }

  @Override
  public @Nullable String describePendingWork() {
    return busy ? "a forwarded command got no response" : null;
  }

  private void tick() {
    if (!stopped) {
      SimNode node = random.pick(cluster.nodes());
      node.ask(
          local -> call(new ProxyClient(client.get(), local, () -> leaderOf(node), "kv", 1 << 20)));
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
    } else if (pending != null) {
      submit(proxy, own, pending);
    } else if (roll < 50) {
      workload.submit(
          NUMBER,
          bytes -> submit(proxy, own, new Command(++serial, bytes, new CompletableFuture<>())));
    } else if (roll < 65) {
      busy = true;
      workload
          .submit(NUMBER, bytes -> proxy.submitOnce(bytes, TIMEOUT_NANOS))
          .whenComplete((receipt, failure) -> busy = false);
    } else if (roll < 85) {
      workload.read(
          NUMBER, ReadConsistency.LINEARIZABLE, query -> proxy.read(query, TIMEOUT_NANOS));
    } else if (roll < 95) {
      ReadConsistency local = ReadConsistency.local(0);
      workload.read(
          NUMBER,
          local,
          query -> proxy.askLocal((replica, sink) -> replica.read(local, query, sink, 0)));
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

  private CompletableFuture<Receipt> submit(ProxyClient proxy, SessionRef own, Command command) {
    attempts = pending == null ? 1 : attempts + 1;
    pending = null;
    busy = true;
    // A short deadline ends the call while its command is in flight.
    long timeoutNanos = random.logBetween(100_000, TIMEOUT_NANOS);
    proxy
        .submit(own, command.sequence, command.sequence, command.bytes.clone(), timeoutNanos)
        .whenComplete((receipt, failure) -> {
          busy = false;
          if (failure == null) {
            command.result.complete(receipt);
          } else {
            onFailure(command, WorkloadClient.unwrap(failure));
          }
        });
    return command.result;
  }

  private void onFailure(Command command, Throwable error) {
    if (error instanceof SessionExpired) {
      session = null;
    }
    if (WorkloadClient.outcomeOf(error) == Outcome.INDETERMINATE && attempts < ATTEMPTS_MAX) {
      world.coverage().hit("proxy.retried");
      pending = command;
      uncertainty = error;
    } else {
      // An error covers only its own call, not the earlier ones.
      command.result.completeExceptionally(
          attempts > 1 ? Objects.requireNonNull(uncertainty) : error);
    }
  }
}
