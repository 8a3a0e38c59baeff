// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.GroupId;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.apply.Applier;
import io.quorate.core.apply.ControlCommand;
import io.quorate.core.apply.ControlRecord;
import io.quorate.core.apply.DeterminismAudit;
import io.quorate.core.apply.FatalApplyException;
import io.quorate.core.apply.RocksDigest;
import io.quorate.core.apply.RocksDigestSelector;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.Slab;
import io.quorate.core.session.SessionLimits;
import io.quorate.sim.contract.EchoStateMachine;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RocksDigestSelectorTest {
  private static final byte[] CALLS_DIGEST = {1};
  private static final byte[] EMPTY = {};

  private final List<Boolean> usedHistory = new ArrayList<>();
  private Applier applier = create(new Machine());

  @ParameterizedTest
  @CsvSource({
    "0, AUTO, HISTORY, true",
    "0, AUTO, CONTENTS, false",
    "0, HISTORY, AUTO, true",
    "0, HISTORY, CONTENTS, true",
    "0, CONTENTS, HISTORY, false",
    "1, AUTO, AUTO, false",
    "1, HISTORY, HISTORY, false"
  })
  void commandsAndQueriesFollowTheLog(
      int level, RocksDigest recorded, RocksDigest assumed, boolean history) {
    applier.assumeRocksDigest(assumed);
    var activate = new ControlCommand(0, EMPTY, List.of(new ControlRecord.ActivateLevel(level)));
    apply(CommandKind.CONTROL, activate.encode(), recorded);

    applier.query(EMPTY, null);
    apply(CommandKind.PLAIN, CALLS_DIGEST, recorded);
    apply(CommandKind.CHECKPOINT, EMPTY, recorded);

    // The last digest is the one that replicas compare.
    assertThat(usedHistory).containsExactly(history, history, false);
  }

  @Test
  void eachCommandKeepsItsDefinition() {
    applier.assumeRocksDigest(RocksDigest.HISTORY);

    apply(CommandKind.PLAIN, CALLS_DIGEST, RocksDigest.CONTENTS);
    apply(CommandKind.PLAIN, CALLS_DIGEST, RocksDigest.AUTO);

    assertThat(usedHistory).as("uses of the history").containsExactly(false, true);
    assertThat(RocksDigestSelector.usesHistory()).as("left on the thread").isFalse();
  }

  @Test
  void applicationCannotCatchTheRefusal() {
    assertThatThrownBy(() -> apply(CommandKind.PLAIN, CALLS_DIGEST, RocksDigest.AUTO))
        .isInstanceOf(FatalApplyException.class)
        .hasMessageContaining("state-machine.rocks-digest");
    assertThat(usedHistory).isEmpty();
    assertThat(RocksDigestSelector.usesHistory()).isFalse();
  }

  @Test
  void queriesAuditsAndComparisonsAreNeverRefused() {
    applier = create(DeterminismAudit.inPlace(new Machine()));

    apply(CommandKind.PLAIN, EMPTY, RocksDigest.AUTO);
    apply(CommandKind.CHECKPOINT, EMPTY, RocksDigest.AUTO);
    applier.query(EMPTY, null);

    assertThat(usedHistory).containsExactly(false, false, false, false);
  }

  private static Applier create(StateMachine machine) {
    var created = new Applier(GroupId.of("g"), machine, SessionLimits.DEFAULT);
    created.assumeRocksDigest(RocksDigest.AUTO);
    return created;
  }

  private void apply(CommandKind kind, byte[] payload, RocksDigest recorded) {
    var slab = new Slab.Writer(64);
    slab.setRocksDigest(recorded.number());
    slab.append(kind, 0, 0, 0, payload, 0, payload.length);
    long slot = applier.appliedSlot() + 1;
    applier.apply(
        Entry.seal(slab.frame(), EntryKind.COMMANDS, slot, 1, slot, 1, slot, applier.appliedHash()),
        null);
  }

  private final class Machine extends EchoStateMachine {
    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      try {
        return command.length == 0 ? EMPTY : digest();
      } catch (Throwable e) {
        return EMPTY;
      }
    }

    @Override
    public byte[] query(byte[] query) {
      return digest();
    }

    @Override
    public byte[] digest() {
      usedHistory.add(RocksDigestSelector.usesHistory());
      return EMPTY;
    }
  }
}
