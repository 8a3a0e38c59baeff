// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import io.quorate.api.NodeId;
import io.quorate.api.statemachine.QueryView;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The properties of a workload that features change while it runs. */
public final class LoadProfile {
  private boolean quiet;
  private Predicate<NodeId> rewords = machine -> false;
  private Consumer<NodeId> applyListener = node -> {};
  private Views views = (_, _) -> null;

  /** Decides which queries run in a view. */
  public interface Views {
    /** Returns a view that gives this answer, or null if the query runs without one. */
    @Nullable QueryView of(NodeId node, byte[] answer);
  }

  /** Returns true while clients and operators make no new calls. */
  public boolean isQuiet() {
    return quiet;
  }

  /** Starts or ends a quiet period. */
  public void setQuiet(boolean quiet) {
    this.quiet = quiet;
  }

  /** Sets an action that runs inside every {@code apply}, for example to let time pass. */
  public void setApplyListener(Consumer<NodeId> listener) {
    applyListener = listener;
  }

  /** Reports that a replica is applying a command. */
  public void onApply(NodeId node) {
    applyListener.accept(node);
  }

  public void setViews(Views views) {
    this.views = views;
  }

  Views views() {
    return views;
  }

  /** Sets which machines start with code that returns other results for the same state. */
  public void rewordResults(Predicate<NodeId> atStart) {
    rewords = atStart;
  }

  /** Returns true if a machine that starts now gets that code. */
  public boolean rewords(NodeId machine) {
    return rewords.test(machine);
  }
}
