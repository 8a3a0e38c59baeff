// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.quorate.s3.model.SafetyViolationException.Invariant;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Model-checks the protocol within small bounds, and verifies that each rule is necessary. */
final class S3ModelTest {
  private static final int STATES_MAX = 30_000_000;

  @Test
  void invariantsHoldInSmallScope() {
    assertHolds(ModelBounds.of(2, 2).with(BoundedAction.HANDOVERS, 1));
  }

  @Test
  void detectsTakeoverWithoutFenceMarker() {
    assertBroken(SafetyRule.FENCE_BEFORE_TAKING_OVER);
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(SafetyRule.class)
  void eachRuleIsNeeded(SafetyRule rule) {
    assertBroken(rule);
  }

  @Tag("slow")
  @ParameterizedTest(name = "{0}")
  @MethodSource
  void invariantsHold(String what, ModelBounds scope) {
    assertHolds(scope);
  }

  static Stream<Arguments> invariantsHold() {
    ModelBounds two = ModelBounds.of(2, 2);
    return Stream.of(
        arguments("truncation", two.with(BoundedAction.SNAPSHOTS, 1)),
        arguments(
            "truncation and repeated requests",
            two.with(BoundedAction.SNAPSHOTS, 1).with(BoundedAction.REPETITIONS, 1)),
        arguments("reads at leader and follower", two.with(BoundedAction.READS, 2)),
        arguments("leases", two.with(BoundedAction.READS, 1).withLeases(2, 4)),
        arguments("pushes", ModelBounds.of(3, 2).withPushes()),
        arguments(
            "restart with state loss",
            ModelBounds.of(1, 2).with(BoundedAction.CRASHES, 1).with(BoundedAction.REPETITIONS, 1)),
        arguments(
            "three epochs with garbage collection",
            ModelBounds.of(1, 3).with(BoundedAction.SNAPSHOTS, 1).with(BoundedAction.SWEPT, 1)));
  }

  /**
   * Uses random walks, because the state space with three replicas, five epochs and all actions is
   * too large to search exhaustively.
   */
  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void invariantsHoldOnRandomWalks(LeaseMode clocks) {
    ModelBounds wide =
        ModelBounds.of(6, 5)
            .withSize(3, 3, 8)
            .withPushes()
            .with(BoundedAction.SNAPSHOTS, 3)
            .with(BoundedAction.REPETITIONS, 3)
            .with(BoundedAction.READS, 2)
            .with(BoundedAction.CRASHES, 2)
            .with(BoundedAction.CLAIMS_GIVEN_UP, 2)
            .with(BoundedAction.SWEPT, 2)
            .with(BoundedAction.HANDOVERS, 1);
    int walks = 4_000;
    RandomWalkExplorer.CoverageTotals sum =
        RandomWalkExplorer.run(
            clocks == LeaseMode.LEASES ? wide.withLeases(2, 12) : wide, 1, walks, 260);
    assertThat(sum.epochs()).as("%s", sum).isGreaterThan(4 * walks);
    assertThat(sum.truncated()).as("%s", sum).isGreaterThan(walks / 2);
    assertThat(sum.shown()).as("%s", sum).isGreaterThan(2 * walks);
  }

  enum LeaseMode {
    NONE,
    LEASES
  }

  private static void assertHolds(ModelBounds scope) {
    ModelChecker.Result result = ModelChecker.depthFirst(scope, STATES_MAX);
    if (result.violation() != null) {
      // Search again breadth-first to find the shortest counterexample.
      result = ModelChecker.breadthFirst(scope, STATES_MAX);
    }
    assertThat(result.violation()).as("%s", result).isNull();
    assertThat(result.exhaustive()).as("%s", result).isTrue();
  }

  private static void assertBroken(SafetyRule rule) {
    ModelChecker.Result result =
        ModelChecker.breadthFirst(scopeFor(rule).without(rule), STATES_MAX);
    assertThat(result.violation()).as("%s", result).isNotNull();
    assertThat(result.violation().invariant()).as("%s", result).isEqualTo(invariantOf(rule));
  }

  /** Returns small model bounds within which disabling the rule causes a violation. */
  private static ModelBounds scopeFor(SafetyRule rule) {
    ModelBounds two = ModelBounds.of(2, 2);
    return switch (rule) {
      case ACKNOWLEDGE_WITHOUT_GAPS, READ_BACK_WHAT_IS_UNCLEAR, SEND_THE_SAME_BYTES_AGAIN ->
          two.with(BoundedAction.REPETITIONS, 1);
      case GIVE_EACH_ROOT_A_NEW_NONCE -> two.withSize(3, 2, 4);
      case TAKE_A_NEW_EPOCH_AT_EACH_START -> two.with(BoundedAction.CRASHES, 1);
      case FENCE_BEFORE_TAKING_OVER, ASK_THE_ROOT_ABOUT_FENCE_MARKERS_AND_GAPS ->
          two.with(BoundedAction.SNAPSHOTS, 1);
      case KEEP_THE_FENCE_MARKER_THAT_ENDS_AN_EPOCH,
          RAISE_THE_WATERMARK_BEFORE_DELETING,
          REPLACE_THE_ROOT_THAT_YOU_READ_FIRST ->
          ModelBounds.of(3, 3).with(BoundedAction.SNAPSHOTS, 1);
      case LINK_BY_HASH_AND_EPOCH -> ModelBounds.of(4, 2).withPushes();
      case CHECK_THE_ROOT_AFTER_A_READ_HAS_COME, WAIT_FOR_WHAT_WAS_SENT_BEFORE_A_READ ->
          two.with(BoundedAction.READS, 2);
      case WAIT_OUT_THE_OLD_LEASE -> two.with(BoundedAction.READS, 1).withLeases(2, 4);
      case COUNT_A_LEASE_FROM_THE_FIRST_SENDING ->
          ModelBounds.of(3, 2)
              .with(BoundedAction.SNAPSHOTS, 1)
              .with(BoundedAction.REPETITIONS, 1)
              .with(BoundedAction.READS, 1)
              .withLeases(2, 4);
    };
  }

  /** Returns the invariant that is violated when the rule is disabled. */
  private static Invariant invariantOf(SafetyRule rule) {
    return switch (rule) {
      case FENCE_BEFORE_TAKING_OVER,
          REPLACE_THE_ROOT_THAT_YOU_READ_FIRST,
          RAISE_THE_WATERMARK_BEFORE_DELETING ->
          Invariant.EPOCH_BEGINS_AT_THE_END;
      case KEEP_THE_FENCE_MARKER_THAT_ENDS_AN_EPOCH,
          ACKNOWLEDGE_WITHOUT_GAPS,
          SEND_THE_SAME_BYTES_AGAIN ->
          Invariant.ACKNOWLEDGED_IS_LOGGED;
      case READ_BACK_WHAT_IS_UNCLEAR, ASK_THE_ROOT_ABOUT_FENCE_MARKERS_AND_GAPS ->
          Invariant.NOT_COMMITTED_IS_NOT_LOGGED;
      case LINK_BY_HASH_AND_EPOCH -> Invariant.APPLIED_IS_LOGGED;
      case GIVE_EACH_ROOT_A_NEW_NONCE, TAKE_A_NEW_EPOCH_AT_EACH_START ->
          Invariant.SLOTS_HAVE_ONE_WRITER;
      case CHECK_THE_ROOT_AFTER_A_READ_HAS_COME,
          WAIT_FOR_WHAT_WAS_SENT_BEFORE_A_READ,
          WAIT_OUT_THE_OLD_LEASE,
          COUNT_A_LEASE_FROM_THE_FIRST_SENDING ->
          Invariant.READS_ARE_FRESH;
    };
  }
}
