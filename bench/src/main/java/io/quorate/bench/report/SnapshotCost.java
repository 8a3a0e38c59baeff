// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import io.quorate.bench.compare.PriceList;
import io.quorate.bench.compare.PriceList.HostingPrices;
import io.quorate.bench.compare.RunResult;
import io.quorate.core.runtime.RuntimeLimits;
import io.quorate.core.snapshot.SnapshotInterval;
import io.quorate.s3.S3Config;

/**
 * The cost of uploading snapshots to an object store with the default settings.
 *
 * @param each the cost of one snapshot
 * @param everyCommands the number of commands whose size triggers a snapshot
 * @param everyBatches the number of batches that triggers a snapshot
 */
record SnapshotCost(double each, double everyCommands, long everyBatches) {
  static final SnapshotCost NONE = new SnapshotCost(0, 1, 1);

  static SnapshotCost of(RunResult run, HostingPrices hosting) {
    PriceList prices = run.options().store().prices();
    S3Config.Snapshots defaults = S3Config.Snapshots.defaults();
    var interval =
        new SnapshotInterval(
            RuntimeLimits.DEFAULT.snapshotEveryLogBytes(),
            defaults.everySlots(),
            SnapshotInterval.DEFAULT_FACTOR_MAX);
    long bytes = Math.round(hosting.storedGigabytes() * PriceList.GIGABYTE);
    long puts = Math.ceilDiv(bytes, defaults.partBytes()) + 2; // The manifest and the root.
    return new SnapshotCost(
        puts * prices.perMillionWrites() / 1e6 + hosting.storedGigabytes() * prices.perGigabyteUp(),
        (double) interval.bytes(bytes) / (run.options().payloadBytes() + CostModel.OVERHEAD_BYTES),
        interval.slots(bytes));
  }

  double perSecond(double commandsPerSecond, double batchesPerSecond) {
    return each * Math.max(commandsPerSecond / everyCommands, batchesPerSecond / everyBatches);
  }
}
