// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import io.quorate.api.Receipt;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.Session;
import io.quorate.api.error.ConsensusException;
import io.quorate.api.error.SessionExpired;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.client.ClientOptions;
import io.quorate.sim.cluster.SimClients;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Clients that keep running while their group is rolled back. Checks that every result belongs to
 * its own command, that no command is applied twice in one history, that no client sees its indexes
 * go backwards, and that sessions and clients are lost only in a rollback.
 */
public final class RollbackClients {
  private final World world;
  private final SimRandom random;
  private final Supplier<SimCluster> group;
  private final List<Client> clients = new ArrayList<>();

  /** The index of each command in the current history. */
  private final Map<String, Long> applied = new TreeMap<>();

  private int rollbacks;
  private int serial;
  private int inFlight;

  /** Creates an empty set of clients. */
  public RollbackClients(World world, Supplier<SimCluster> group) {
    this.world = world;
    this.random = world.random("rollback/clients");
    this.group = group;
  }

  /** Returns a state machine whose result is the command. */
  public StateMachine newStateMachine() {
    return new Echo();
  }

  /** Forgets the commands after an index. */
  public void onRollback(long index) {
    rollbacks++;
    applied.values().removeIf(each -> each > index);
  }

  /** Starts another client. */
  public void add() {
    Client client = new Client("c" + (clients.size() + 1));
    clients.add(client);
    client.call();
  }

  /** Lets a random client make a call. */
  public void callAny() {
    if (!clients.isEmpty()) {
      random.pick(clients).call();
    }
  }

  /** Returns true if all calls have completed. */
  public boolean isIdle() {
    return inFlight == 0;
  }

  /** Submits a command through each client's {@code log.submit}. */
  public void submitFromAll(boolean mustSucceed) {
    for (Client client : clients) {
      byte[] command = client.nextCommand();
      client
          .submit(command)
          .whenComplete((receipt, failure) -> {
            if (failure != null && mustSucceed && !isRollback(failure)) {
              world.fail(text(command) + " failed in a healthy group: " + failure);
            }
          });
    }
  }

  private CompletableFuture<Receipt> check(byte[] command, CompletableFuture<Receipt> call) {
    inFlight++;
    return call.whenComplete((receipt, failure) -> {
      inFlight--;
      String sent = text(command);
      if (failure == null && !text(receipt.result()).equals(sent)) {
        world.fail(sent + " was acknowledged with the result of " + text(receipt.result()));
      } else if (failure != null
          && applied.containsKey(sent)
          && WorkloadClient.outcomeOf(failure) == ConsensusException.Outcome.NOT_APPLIED) {
        world.fail(sent + " was reported as not applied, but took effect");
      }
    });
  }

  private static boolean isRollback(Throwable failure) {
    return String.valueOf(failure.getMessage()).contains("the group was rolled back");
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private final class Client {
    private final String name;
    private ReplicatedLog log;
    private int rollbacksAtConnect = rollbacks;
    private long seenIndex;
    private final boolean opensSessions = random.chance(0.3);
    private @Nullable Session session;
    private int rollbacksAtOpen;

    Client(String name) {
      this.name = name;
      this.log = SimClients.following(group, name, ClientOptions.DEFAULT);
    }

    byte[] nextCommand() {
      return ("command " + ++serial + " of " + name).getBytes(StandardCharsets.UTF_8);
    }

    /** Connects again, as an application must, if the client has noticed a rollback. */
    CompletableFuture<Receipt> submit(byte[] command) {
      ReplicatedLog used = log;
      long seenBefore = seenIndex;
      return check(command, used.submit(command))
          .whenComplete((receipt, failure) -> {
            if (!used.equals(log)) {
              return;
            }
            if (failure == null) {
              if (receipt.index() <= seenBefore) {
                world.fail(name + " got index " + receipt.index() + " after " + seenBefore);
              }
              seenIndex = Math.max(seenIndex, receipt.index());
            } else if (isRollback(failure)) {
              connectAgain();
            }
          });
    }

    private void connectAgain() {
      if (rollbacksAtConnect == rollbacks) {
        world.fail(name + " was closed without a rollback");
      }
      world.coverage().hit("client.noticed the rollback");
      log = SimClients.following(group, name + "-" + rollbacks, ClientOptions.DEFAULT);
      rollbacksAtConnect = rollbacks;
      seenIndex = 0;
      session = null;
    }

    void call() {
      byte[] command = nextCommand();
      Session own = session;
      if (!opensSessions) {
        var _ = submit(command);
      } else if (own == null) {
        int before = rollbacks;
        log.openSession()
            .thenAccept(opened -> {
              session = opened;
              rollbacksAtOpen = before;
            });
      } else if (random.chance(0.2)) {
        own.close();
        session = null;
      } else if (random.chance(0.3)) {
        check(command, own.submitRepeatable(command, ticket -> repeatLater(command, ticket)));
      } else {
        int before = rollbacksAtOpen;
        check(command, own.submit(command))
            .whenComplete((receipt, failure) -> {
              if (failure != null
                  && WorkloadClient.unwrap(failure) instanceof SessionExpired
                  && before == rollbacks) {
                world.fail(name + " lost its session without a rollback");
              }
            });
      }
    }

    private void repeatLater(byte[] command, byte[] ticket) {
      world.after(random.exponential(1_000_000_000), () -> check(command, log.repeat(ticket)));
    }
  }

  private final class Echo implements StateMachine {
    @Override
    public String name() {
      return "echo";
    }

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      Long first = applied.putIfAbsent(text(command), context.index());
      if (first != null && first != context.index()) {
        world.fail(text(command) + " took effect twice, at " + first + " and " + context.index());
      }
      return command;
    }

    @Override
    public byte[] query(byte[] query) {
      return query;
    }

    @Override
    public SnapshotSource capture() {
      return out -> {};
    }

    @Override
    public void restore(InputStream in, int version) {}
  }
}
