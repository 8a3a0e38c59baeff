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
            SourceMutant.named("start a copy without a declaration")
                .replace(ADDRESSES, "!keepsAny &&", "false &&"),
            CopyLosesADisk.class,
            "without a declaration"),
        detected(
            SourceMutant.named("let a copy use the bucket of its original")
                .replace(
                    "io.quorate.core.runtime.switching.StoreGuard", "!allows(backend)", "false"),
            CopySwitches.class,
            "the bucket of its original"),
        detected(
            SourceMutant.named("send the clients of a copy to its original")
                .replace(
                    MembershipTracker.class,
                    "known.slot(), usable",
                    "known.slot(), known.configuration()"),
            CopyLosesADisk.class,
            "sends clients to its original"),
        detected(
            SourceMutant.named("switch a copy whose log has the original's addresses")
                .replace(
                    "io.quorate.core.runtime.switching.BackendSwitchValidator",
                    "member.equals(usable.member(member.node()))",
                    "true"),
            CopySwitches.class,
            "its original"),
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
