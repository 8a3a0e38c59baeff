// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.replica;

import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.port.ActorHost;
import io.quorate.core.port.Clock;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.runtime.shared.PeerSender;
import io.quorate.core.runtime.storage.LogReader;
import io.quorate.core.runtime.storage.LogWriter;
import io.quorate.core.runtime.storage.SnapshotLeases;
import io.quorate.core.runtime.storage.SnapshotScrubber;
import io.quorate.core.runtime.storage.SnapshotServer;

/** The actors that write and read a replica's log, and serve and verify its snapshots. */
final class StorageActors {
  final SnapshotLeases leases = new SnapshotLeases();
  final LogWriter writer;
  final LogReader reader;
  final SnapshotServer snapshotServer;
  final SnapshotScrubber snapshotScrubber;

  StorageActors(Replica.Components components, SharedState shared) {
    LogStore log = components.storage().log();
    SnapshotStore store = components.storage().snapshots();
    ConsensusMetrics metrics = components.metrics();
    Clock clock = components.clock();
    var releases = new PeerSender(components.transport(), shared.time, clock, metrics);
    writer =
        new LogWriter(
            log, releases, shared.halt, metrics, shared.queue, shared.tasks, shared.disk, clock);
    snapshotScrubber = new SnapshotScrubber(store, shared.disk, shared.tasks::wake, shared.halt);
    snapshotServer = new SnapshotServer(store, leases, shared.halt, snapshotScrubber);
    reader =
        new LogReader(
            log,
            store,
            leases,
            shared.halt,
            shared.queue,
            shared.corruption,
            snapshotServer,
            snapshotScrubber);
  }

  /** Starts the log writer and the log reader. */
  void start(ReplicaActors actors) {
    ActorHost.Handle writerHandle = actors.start("log", writer);
    ActorHost.Handle readerHandle = actors.start("catch-up", reader);
    writer.waker.attach(writerHandle);
    reader.waker.attach(readerHandle);
  }
}
