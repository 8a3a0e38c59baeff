// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

/** Runs a cleanup action once: when it is closed, or when the JVM shuts down on Ctrl-C. */
final class ShutdownGuard implements AutoCloseable {
  private final Runnable cleanup;
  private final Thread hook = new Thread(this::cleanUp, "compare-cleanup");
  private boolean done;

  ShutdownGuard(Runnable cleanup) {
    this.cleanup = cleanup;
    Runtime.getRuntime().addShutdownHook(hook);
  }

  private synchronized void cleanUp() {
    if (!done) {
      done = true;
      cleanup.run();
    }
  }

  @Override
  public void close() {
    cleanUp();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      throw new ContenderFailure("the comparison was interrupted", e);
    }
  }
}
