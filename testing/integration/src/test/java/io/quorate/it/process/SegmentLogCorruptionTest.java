// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import io.quorate.disk.LogStorageType;
import org.junit.jupiter.api.Tag;

/** Runs the file corruption tests on the segment log store. */
@Tag("full")
final class SegmentLogCorruptionTest extends AbstractCorruptionTest {
  SegmentLogCorruptionTest() {
    super(LogStorageType.SEGMENTS);
  }
}
