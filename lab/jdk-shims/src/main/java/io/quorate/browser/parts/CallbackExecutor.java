// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.parts;

import java.util.concurrent.Executor;

/** Runs each task at once: there is one thread. */
public final class CallbackExecutor implements Executor {
  /** The only one: it has no state. */
  public static final CallbackExecutor INSTANCE = new CallbackExecutor();

  private CallbackExecutor() {}

  @Override
  public void execute(Runnable task) {
    task.run();
  }
}
