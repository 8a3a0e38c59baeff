// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import static io.quorate.sim.mutant.SourceMutant.named;

import io.quorate.core.runtime.shared.MembershipTracker;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import io.quorate.sim.operator.ProcedureTableTest.Kind;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Checks that the {@link ProcedureTableTest} detects bugs in copying and destroying groups. */
final class ProcedureMutantsTest implements MutantSuite {
  private static LongFunction<@Nullable String> cell(Procedure procedure, Kind kind) {
    return seed -> ProcedureTableTest.firstFailure(procedure, kind, seed);
  }

  @Override
  public List<MutantCase> mutants() {
    return List.of(
        named("start a copy without a declaration")
            .replace("AddressBook", "!keepsAny &&", "false &&")
            .failsSeeds(cell(Procedure.LOST_DISK, Kind.COPIED), 1, 5, "without a declaration"),
        named("let a copy use the bucket of its original")
            .replace("StoreGuard", "!allows(backend)", "false")
            .failsSeeds(
                cell(Procedure.SWITCH_TO_S3, Kind.COPIED), 1, 5, "the bucket of its original"),
        named("send the clients of a copy to its original")
            .replace(
                MembershipTracker.class,
                "known.slot(), usable",
                "known.slot(), known.configuration()")
            .failsSeeds(
                cell(Procedure.LOST_DISK, Kind.COPIED), 1, 5, "sends clients to its original"),
        named("switch a copy whose log has the original's addresses")
            .replace(
                "BackendSwitchValidator", "member.equals(usable.member(member.node()))", "true")
            .failsSeeds(cell(Procedure.SWITCH_TO_S3, Kind.COPIED), 1, 5, "its original"),
        named("reuse the epochs of a destroyed log")
            .replace("GroupBootstrap", "vacancy.lastEpoch() + 1", "1")
            .failsSeeds(cell(Procedure.DESTROY, Kind.NEW), 1, 5, "epoch"));
  }
}
