// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import io.quorate.disk.LogKind;
import org.junit.jupiter.api.Tag;

/** A replica with damaged files, its log in segment files. */
@Tag("full")
final class DamagedReplicaTest extends DamagedReplica {
  DamagedReplicaTest() {
    super(LogKind.SEGMENTS);
  }
}
