// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime;

import java.util.concurrent.Executor;

/** Runs each task on a new virtual thread. */
public final class VirtualThreads implements Executor {
  /** The shared instance. */
  public static final Executor INSTANCE = new VirtualThreads();

  private VirtualThreads() {}

  @Override
  public void execute(Runnable task) {
    Thread unused = Thread.ofVirtual().name("quorate-callback").start(task);
  }
}
