// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.cbor.LayoutObserver;
import io.quorate.api.statemachine.QueryContext;
import io.quorate.api.statemachine.QueryView;
import org.jspecify.annotations.Nullable;

/**
 * A query that has its own view of the state, and so needs neither the {@link Applier} nor its
 * thread. The owner must call either {@link #run} or {@link #discard}, once.
 */
public final class DetachedQuery implements QueryResult {
  private final QueryView view;
  private final LayoutObserver layouts;
  private final @Nullable CallingReplica replica;
  private final FailureListener listener;

  DetachedQuery(
      QueryView view,
      LayoutObserver layouts,
      @Nullable CallingReplica replica,
      FailureListener listener) {
    this.view = view;
    this.layouts = layouts;
    this.replica = replica;
    this.listener = listener;
  }

  /**
   * Answers the query, and closes the view.
   *
   * @return the answer, or null if the state's storage failed. A restore may have closed it, so
   *     only {@link Applier#query} can show whether the replica must halt
   * @throws QueryFailedException if the state machine throws
   */
  public byte @Nullable [] run(QueryContext context) {
    ThreadState thread = new ThreadState().save();
    CallingReplica outerReplica = CallingReplica.swap(replica);
    LayoutObserver outerLayouts = layouts.enter();
    try {
      return StateMachineInvoker.copyOfAnswer(view.answer(context));
    } catch (Throwable e) {
      if (StateMachineInvoker.storageFaultIn(e) != null) {
        return null;
      }
      throw QueryFailedException.report(e, listener);
    } finally {
      discard();
      LayoutObserver.exit(outerLayouts);
      CallingReplica.swap(outerReplica);
      thread.restore();
    }
  }

  /** Closes the view without an answer. */
  public void discard() {
    ThreadState thread = new ThreadState().save();
    try {
      view.close();
    } catch (Throwable e) {
      listener.onFailure("QueryView.close() failed", e);
    } finally {
      thread.restore();
    }
  }
}
