// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;

/** Access to this JVM's JIT compiler and garbage collector. */
final class JvmUtils {
  private static final String FREE_RATIO = "MaxHeapFreeRatio";

  private JvmUtils() {}

  /** Returns the total JIT compilation time, or 0 if the JVM does not report it. */
  static long compileMillis() {
    CompilationMXBean compiler = ManagementFactory.getCompilationMXBean();
    return compiler != null && compiler.isCompilationTimeMonitoringSupported()
        ? compiler.getTotalCompilationTime()
        : 0;
  }

  /**
   * Runs a full garbage collection without shrinking the heap, so that the next run does not spend
   * time growing it again.
   */
  static synchronized void collectGarbage() {
    try {
      HotSpotDiagnosticMXBean options =
          ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
      String previous = options.getVMOption(FREE_RATIO).getValue();
      options.setVMOption(FREE_RATIO, "100");
      System.gc();
      options.setVMOption(FREE_RATIO, previous);
    } catch (IllegalArgumentException e) {
      System.gc(); // This JVM does not support setting MaxHeapFreeRatio.
    }
  }
}
