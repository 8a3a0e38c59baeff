// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import io.quorate.api.NodeId;
import io.quorate.cli.support.ConfirmationPrompt;
import io.quorate.cli.support.FormatUtils;
import io.quorate.node.BackendSwitchListener;
import io.quorate.node.BackendSwitchPlan;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Prints the plan and progress of a backend switch, asks for confirmation, and handles Ctrl-C. */
final class BackendSwitchConsole implements BackendSwitchListener, AutoCloseable {
  private final PrintWriter out;
  private final PrintWriter err;
  private final Consumer<String> warnings;
  private final boolean confirmed;
  private final Thread shutdownHook = new Thread(this::onShutdown, "abort-switch");
  private boolean mayBeSealed; // Guarded by this.
  private boolean shuttingDown; // Guarded by this.

  BackendSwitchConsole(
      PrintWriter out, PrintWriter err, Consumer<String> warnings, boolean confirmed) {
    this.out = out;
    this.err = err;
    this.warnings = warnings;
    this.confirmed = confirmed;
    Runtime.getRuntime().addShutdownHook(shutdownHook);
  }

  void printPlan(BackendSwitchPlan plan) {
    out.println("backend:         " + plan.from() + " -> " + plan.to());
    out.println("voters:          " + join(plan.voters()));
    if (!plan.learners().isEmpty()) {
      out.println("learners:        " + join(plan.learners()));
    }
    boolean sizeKnown = plan.stateBytes() > 0;
    String size =
        sizeKnown
            ? FormatUtils.formatBytes(plan.stateBytes())
            : "unknown (run 'quorate admin snapshot' to measure it)";
    long pauseSeconds = plan.expectedPause().plusMillis(500).toSeconds();
    out.println("state size:      " + size);
    out.println("expected pause:  " + (sizeKnown ? "about " : "at least ") + pauseSeconds + " s");
    plan.warnings().forEach(warnings);
  }

  private static String join(List<NodeId> nodes) {
    return nodes.stream().map(NodeId::value).collect(Collectors.joining(", "));
  }

  @Override
  public boolean confirm(BackendSwitchPlan plan) {
    printPlan(plan);
    try {
      return confirmed || ConfirmationPrompt.confirm("Type yes to continue: ", out);
    } catch (IOException e) {
      warnings.accept("cannot read the confirmation: " + e.getMessage());
      return false;
    }
  }

  @Override
  public synchronized void onStep(Step step) {
    if (shuttingDown) {
      // This thread keeps running during shutdown, so interrupt it before it can seal the log.
      Thread.currentThread().interrupt();
      return;
    }
    mayBeSealed = step == Step.SEALING || step == Step.SWITCHING;
    err.println(
        switch (step) {
          case CHECKING -> "checking the replicas";
          case SNAPSHOTTING -> "taking a trial snapshot on each replica";
          case VALIDATING -> "validating the new backend on each replica";
          case SEALING -> "sealing the log; the switch can no longer be aborted";
          case SWITCHING -> "the log is sealed; waiting for the replicas to switch";
        });
  }

  @Override
  public void onReplicaStatus(NodeId replica, String status) {
    err.println(replica + ": " + FormatUtils.escapeControlCharacters(status));
  }

  private synchronized void onShutdown() {
    shuttingDown = true;
    err.println(
        mayBeSealed
            ? "quorate: interrupted, but the backend switch may still be in progress. Run"
                + " the command again to monitor it"
            : "quorate: interrupted; this command changed nothing");
  }

  @Override
  public void close() {
    try {
      Runtime.getRuntime().removeShutdownHook(shutdownHook);
    } catch (IllegalStateException e) {
      // The JVM is already shutting down.
    }
  }
}
