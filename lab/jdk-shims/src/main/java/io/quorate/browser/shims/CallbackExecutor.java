// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

import java.util.concurrent.Executor;

/** An executor that runs tasks on the calling thread, because the browser has only one thread. */
public final class CallbackExecutor implements Executor {
  /** The shared, stateless instance. */
  public static final Executor SHARED = new CallbackExecutor();

  private CallbackExecutor() {}

  @Override
  public void execute(Runnable task) {
    task.run();
  }
}
