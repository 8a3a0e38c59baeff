// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import io.quorate.core.runtime.shared.MembershipTracker;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import io.quorate.sim.mutant.SourceMutant;
import io.quorate.sim.operator.ProcedureTableTest.Kind;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Checks that the {@link ProcedureTableTest} detects bugs in copying and destroying groups. */
final class ProcedureMutantsTest implements MutantSuite {
  private static final String ADDRESSES = "io.quorate.core.identity.AddressBook";
  private static final String LIFECYCLE = "io.quorate.core.runtime.switching.ReplicaLifecycle";

  static final class CopyLosesADisk implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      return ProcedureTableTest.firstFailure(Procedure.LOST_DISK, Kind.COPIED, seed);
    }
  }

  static final class CopySwitches implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      return ProcedureTableTest.firstFailure(Procedure.SWITCH_TO_S3, Kind.COPIED, seed);
    }
  }

  static final class MovedBack implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      return ProcedureTableTest.firstFailure(Procedure.MOVE_GROUP_BACK, Kind.GROWN, seed);
    }
  }

  static final class Recreated implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      return ProcedureTableTest.firstFailure(Procedure.DESTROY, Kind.NEW, seed);
    }
  }

  @Override
  public List<MutantCase> mutants() {
    return List.of(
        detected(
            SourceMutant.named("dial the original of a copy")
                .replace(ADDRESSES, "!keepsAny &&", "false &&"),
            CopyLosesADisk.class,
            "its original"),
        detected(
            SourceMutant.named("send the clients of a copy to its original")
                .replace(
                    MembershipTracker.class,
                    "known.slot(), usable",
                    "known.slot(), known.configuration()"),
            CopyLosesADisk.class,
            "sends clients to its original"),
        detected(
            SourceMutant.named("do not pass retired addresses to a new directory")
                .replace(ADDRESSES, "!announced.contains(each)", "false"),
            CopyLosesADisk.class,
            "its original"),
        detected(
            SourceMutant.named("switch a copy whose log has the original's addresses")
                .replace(
                    "io.quorate.core.runtime.switching.BackendSwitchValidator",
                    "member.equals(usable.member(member.node()))",
                    "true"),
            CopySwitches.class,
            "its original"),
        detected(
            SourceMutant.named("start a copy whose log has a switch to S3")
                .replace(LIFECYCLE, "copies.checkLog(components.storage().log(), recovered)", "{}"),
            CopySwitches.class,
            "the refusal of a copy"),
        detected(
            SourceMutant.named("start a copy whose snapshot has a switch to S3")
                .replace(LIFECYCLE, "copies.checkDirectory();", ""),
            CopySwitches.class,
            "the refusal of a copy"),
        detected(
            SourceMutant.named("fail a start on one read error of the copy check")
                .replace(
                    "io.quorate.core.runtime.switching.CopyGuard",
                    "StorageFault | DamagedEntries",
                    "DamagedEntries"),
            CopySwitches.class,
            "the refusal of a copy"),
        detected(
            SourceMutant.named("keep addresses retired after a move back")
                .replace(
                    "io.quorate.core.identity.MembershipRecord", ".reinstate(peer.inUse())", ""),
            MovedBack.class,
            "no progress"),
        detected(
            SourceMutant.named("let a destroyed group exclude its successor")
                .replace(
                    "io.quorate.core.identity.HistoryCheck",
                    "if (involvesDestroyedGroup())",
                    "if (false)"),
            Recreated.class,
            "has stopped"),
        detected(
            SourceMutant.named("reuse the epochs of a destroyed log")
                .replace(
                    "io.quorate.s3.protocol.election.GroupBootstrap",
                    "vacancy.lastEpoch() + 1",
                    "1"),
            Recreated.class,
            "epoch"));
  }

  private static MutantCase detected(
      SourceMutant mutant, Class<? extends LongFunction<@Nullable String>> cell, String failure) {
    return new MutantCase(mutant, new MutantCase.Worlds(cell, 1, 5), failure);
  }
}
