// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.parts;

import java.util.concurrent.Executor;

/** Runs each task at once: there is one thread. */
public final class VirtualThreads implements Executor {
  /** The only one: it has no state. */
  public static final Executor INSTANCE = new VirtualThreads();

  private VirtualThreads() {}

  @Override
  public void execute(Runnable task) {
    task.run();
  }
}
