// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.quorate.core.lifecycle.StartRefusedException;
import io.quorate.sim.cluster.BackendSwitchStep;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.disk.SimDisk;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member returns with an updated file after it has missed backend switches. */
final class MissedSwitchesTest extends OperatorFixture {
  @Test
  void s3ReplicaWithoutItsSettingsIsRefusedUntilTheyAreRestored() {
    SimNode late = missSwitches("s3", "vsr raft");

    assertThatCode(() -> fleet.start(late))
        .as("the start without a bucket")
        .doesNotThrowAnyException();

    assertThat(late.startRefusal())
        .isNotNull()
        .extracting(StartRefusedException::reason)
        .isEqualTo(StartRefusedException.Reason.MISSING_SETTINGS);
    admin.awaitCaughtUp(members());
  }

  @ParameterizedTest
  @CsvSource({"s3 s3", "vsr s3"})
  void s3ReplicaHaltsInTheNewBucketUntilItsSettingsAreRestored(String missed) {
    SimNode late = missSwitches("s3", missed);
    fleet.start(late);
    admin.sleep(5 * Fleet.SECOND);
    assertThat(Replicas.report(late).health()).contains("Correct quorate.s3.prefix or the bucket");

    fleet.stop(late);
    fleet.restoreFirstBackend(late);
    fleet.start(late);

    admin.awaitCaughtUp(members());
  }

  @ParameterizedTest
  @CsvSource({
    "s3, raft",
    "s3, s3",
    "s3, s3 vsr",
    "raft, s3 vsr",
    "raft, vsr s3",
    "raft, vsr paxos",
    "raft s3, vsr raft",
    "raft s3, vsr s3",
    "s3 raft, s3 vsr s3"
  })
  void otherReplicasCatchUpWithTheUpdatedFile(String seen, String missed) {
    SimNode late = missSwitches(seen, missed);

    fleet.start(late);
    admin.awaitCaughtUp(members());

    assertThat(fleet.file(late)).isEqualTo(inventory.currentFile());
  }

  /** Without a snapshot the replica knows no group id, so only the bucket's log can warn it. */
  @Test
  void s3ReplicaOfAnotherGroupDoesNotFollowIntoTheNewBucket() {
    SimNode former = create("s3");
    SimNode foreign = add("n2", "b");
    List.of(former, foreign).forEach(fleet::stop);
    switchThrough(List.of("raft", "s3"), List.of(create("s3")));

    fleet.setFile(foreign, inventory.currentFile().joining(foreign.id(), "b"));
    fleet.start(foreign);
    admin.sleep(10 * Fleet.SECOND);

    assertThat(Replicas.generation(foreign)).isZero();
    assertThat(Replicas.report(foreign).health()).contains("belongs to another group");
  }

  @Test
  void emptyCachesWithTheOldFileCompleteASwitchToAnotherBucket() {
    List<SimNode> members = List.of(create("s3"), add("n2", "b"));
    members.forEach(member -> member.config().nameAllStores(false));
    var sealed = new CompletableFuture<Void>();
    var _ = sealed.thenRun(() -> world.after(0, () -> members.forEach(this::emptyCache)));
    fleet
        .provisioner()
        .setListener((node, step) -> {
          if (step == BackendSwitchStep.SEALED) {
            sealed.complete(null);
          }
        });

    switchBackend("s3", members);
    admin.awaitCaughtUp(members);

    assertThat(members).allMatch(member -> Replicas.generation(member) == 1);
    assertThat(world.coverage().count("operator.adds a bucket to a file")).isZero();
  }

  private void emptyCache(SimNode member) {
    fleet.stop(member);
    member.disk().putBack(new SimDisk().copy());
  }

  /** Returns a stopped member that has run the first backends, and has missed the others. */
  private SimNode missSwitches(String seen, String missed) {
    List<String> first = List.of(seen.split(" "));
    List<SimNode> others = List.of(create(first.getFirst()), add("n2", "b"));
    SimNode late = add("n3", "c");
    switchThrough(first.subList(1, first.size()), members());
    admin.backUp(late); // With a snapshot, an S3 replica starts its backend before it follows.
    keepStopped(late);
    switchThrough(List.of(missed.split(" ")), others);
    inventory.inTransit = null;
    fleet.setFile(late, inventory.currentFile());
    return late;
  }

  private void switchThrough(List<String> backends, List<SimNode> checked) {
    for (String backend : backends) {
      switchBackend(backend, checked);
      assertThat(inventory.backend.name()).isEqualTo(backend);
      admin.sleep(40 * Fleet.SECOND); // The next switch needs the old log to be deleted.
    }
  }
}
