// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import static io.quorate.sim.fault.FaultScheduleGenerator.WRITES;

import org.jspecify.annotations.Nullable;

/** Checks that {@link FaultInjector} can execute a scripted fault as it is written. */
public final class FaultValidator {

  private FaultValidator() {}

  /**
   * Rejects impossible times, amounts and targets.
   *
   * @throws IllegalArgumentException if the fault cannot be executed
   */
  public static void validate(Fault fault) {
    FaultKind kind = fault.kind();
    requireNonNegative("the start time", fault.atNanos());
    requireNonNegative("the duration", fault.forNanos());
    if (kind.accepts("by PERMILLE") && (fault.amount() < 0 || fault.amount() > 1000)) {
      throw invalid(fault, "requires a per-mille rate between 0 and 1000, was " + fault.amount());
    }
    if (fault.amount() < 0 && !kind.accepts("by -")) {
      throw invalid(fault, "does not accept a negative value after \"by\"");
    }
    if (kind == FaultKind.STORE_HOLD && !WRITES.contains(fault.place())) {
      throw invalid(
          fault, "takes one of " + String.join(", ", WRITES) + ", was \"" + fault.place() + '"');
    }
    if (kind == FaultKind.DROP_KIND
        && fault.place().startsWith("no.")
        && !fault.place().matches("no\\.[0-9]{1,9}")) {
      throw invalid(fault, "takes a message type or a number such as no.3, was " + fault.place());
    }
    if (kind == FaultKind.OPERATE) {
      OperatorStep.named(fault.place());
      if (fault.when() != null) {
        throw invalid(fault, "cannot wait for an event. Use \"at\"");
      }
    }
    if (kind.isOfReplicas()) {
      validateTarget(fault, fault.place());
      validateTarget(fault, fault.other());
    }
  }

  /** Returns a warning if the fault or one of its arguments has no effect, or null otherwise. */
  public static @Nullable String warning(Fault fault) {
    FaultKind kind = fault.kind();
    if (fault.amount() != 0 && !kind.accepts("by")) {
      return kind.word() + " does not take an amount. Remove \"by\"";
    }
    if (fault.forNanos() != 0 && !kind.accepts("for")) {
      return kind.word() + " does not take a duration. Remove \"for\"";
    }
    if (fault.amount() == 0 && kind.requires("by")) {
      return kind.word()
          + " has no effect without an amount. Add one, for example: by "
          + (kind.takesTime() ? "100ms" : "100");
    }
    if (fault.forNanos() == 0 && kind.requires("for")) {
      return kind.word() + " has no effect without a duration. Add one, for example: for 500ms";
    }
    if (kind.places() == 2 && fault.place().equals(fault.other())) {
      return kind.word() + " has no effect, because both targets are " + fault.place();
    }
    if (kind == FaultKind.PARTITION && hasClient(fault.place())) {
      return "\"partition\" does not affect clients. Use \"cut-client\" instead";
    }
    if (kind.targets("MEMBER") && fault.place().matches("leader|follower")) {
      return kind.word()
          + " does not support the target \""
          + fault.place()
          + "\". Use a node name such as n2";
    }
    return null;
  }

  private static void validateTarget(Fault fault, String target) {
    FaultKind kind = fault.kind();
    if (target.contains("+") && !kind.targets("NODES") && !kind.targets("SIDE")) {
      throw invalid(
          fault, "does not accept the target list " + target + ". Write one line for each target");
    }
    if (hasClient(target) && (kind.targets("NODE") || kind.targets("NODES"))) {
      throw invalid(fault, "applies only to replicas, but the target is " + target);
    }
  }

  private static boolean hasClient(String targets) {
    return targets.matches("(.*\\+)?c[0-9]+(\\+.*)?");
  }

  private static void requireNonNegative(String name, long nanos) {
    if (nanos < 0) {
      throw new IllegalArgumentException(
          name + " cannot be negative, was " + ScriptDurations.format(nanos));
    }
  }

  private static IllegalArgumentException invalid(Fault fault, String problem) {
    return new IllegalArgumentException(fault.kind().word() + " " + problem);
  }
}
