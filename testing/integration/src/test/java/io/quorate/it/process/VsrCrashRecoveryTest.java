// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

class VsrCrashRecoveryTest extends AbstractCrashAndRepairTest {
  @Override
  String backend() {
    return "vsr";
  }
}
