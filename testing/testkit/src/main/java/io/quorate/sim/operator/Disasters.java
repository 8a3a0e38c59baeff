// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import static io.quorate.sim.operator.Fleet.SECOND;

import io.quorate.core.port.Backend;
import io.quorate.sim.clock.SimClock;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.net.Link;
import io.quorate.sim.world.SimRandom;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Loses all machines of the group. Seconds or decades later, the operator recovers it from one
 * replica or from any earlier backup. The checks need correct clocks, and no other recoveries.
 */
final class Disasters {
  private static final long YEARS_30 = 30 * 365 * 86_400L;

  /** A backup, and writes that it must contain. */
  private record Saved(RecoveryTools.Backup backup, String state, int history) {}

  private final RandomOperator operator;
  private final AdminClient admin;
  private final Fleet fleet;
  private final Inventory inventory;
  private final TokenChecker tokens;
  private final List<Saved> backups = new ArrayList<>();

  /** How far the wall clocks were advanced. Simulating years would take too long. */
  private long skippedSeconds;

  private long voterChanges;

  Disasters(RandomOperator operator, ReadChecker reads) {
    this.operator = operator;
    admin = operator.admin;
    fleet = operator.fleet;
    inventory = operator.inventory;
    tokens = new TokenChecker(fleet, operator.checker, reads);
  }

  void loseAndRecover(SimRandom random) {
    admin.reconnect(inventory.intact());
    awaitService();
    SimNode survivor = random.pick(random.coin() ? admin.leaders() : inventory.voters());
    String state = admin.checker().acknowledged();
    backups.add(new Saved(admin.backUp(survivor), state, inventory.history));
    admin.sleep(random.between(0, SECOND));
    try {
      boolean canForce = !inventory.usesObjectStore() && inventory.voters().size() > 1;
      String kept =
          canForce && random.chance(0.6)
              ? force(survivor, random)
              : restore(random.pick(backups), random);
      inventory.intact().forEach(fleet::start);
      awaitService();
      if (!admin.checker().acknowledged().startsWith(kept)) {
        fleet.world().fail("the recovery has lost acknowledged writes: " + kept);
      }
    } catch (IOException | Backend.CannotRecover e) {
      fleet.world().fail("the recovery was rejected: " + e.getMessage());
    }
  }

  private void awaitService() {
    admin.awaitCaughtUp(inventory.intact());
    String state = admin.checker().acknowledged();
    admin.await(
        "all clients to be served", () -> tokens.allServed(state) && !admin.leaders().isEmpty());
  }

  /** Returns the writes that the recovery must keep. */
  private String force(SimNode survivor, SimRandom random) throws Backend.CannotRecover {
    fleet.world().coverage().hit("disaster.force");
    String kept = Replicas.writes(survivor);
    fleet.setPartitioned(survivor, random.chance(0.7));
    List<Link> cut = fleet.isPartitioned(survivor) ? tokens.isolateWithWriter(survivor) : List.of();
    admin.sleep(random.between(SECOND / 10, 3 * SECOND));
    long second = loseGroup(random, /* mayBeBehind= */ true);
    cut.forEach(Link::repair);
    fleet.setPartitioned(survivor, false);
    operator.forceMembers(survivor, second);
    return kept;
  }

  private String restore(Saved saved, SimRandom random) throws IOException, Backend.CannotRecover {
    boolean ofLastGroup = saved.history == inventory.history;
    fleet.world().coverage().hit(ofLastGroup ? "disaster.restore" : "disaster.older backup");
    long second = loseGroup(random, ofLastGroup);
    inventory.backend = fleet.backends().newRandomSpec(inventory.backend.name(), random);
    operator.tools.restore(
        saved.backup, operator.provisionGroup(random.chance(0.2) ? 1 : 3), second);
    return saved.state;
  }

  /** Stops all machines, lets time pass, and returns the second on the operator's clock. */
  private long loseGroup(SimRandom random, boolean mayBeBehind) {
    fleet.machines(_ -> true).forEach(fleet::stop);
    admin.sleep(SECOND / 10); // Let in-flight responses arrive.
    tokens.onLost(fleet.cluster().oracle());
    // A recovery assumes that VSR has changed its voters at most once per second.
    long changes = fleet.world().coverage().count("members.other voters proposed");
    long skipped = changes - voterChanges + (random.coin() ? 0 : random.logBetween(1, YEARS_30));
    voterChanges = changes;
    skippedSeconds += skipped;
    fleet.cluster().stepClocks(skipped * SECOND);
    admin.sleep(SECOND - fleet.world().now() % SECOND);
    if (!mayBeBehind || !random.chance(0.2)) {
      return (SimClock.EPOCH_WALL_NANOS + fleet.world().now()) / SECOND + skippedSeconds;
    }
    // With a wrong clock, new indexes are only guaranteed to exceed those of the recovered group.
    fleet.world().coverage().hit("disaster.clock behind");
    backups.clear();
    return SimClock.EPOCH_WALL_NANOS / SECOND - random.logBetween(600, YEARS_30);
  }
}
