// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.eventlog;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.api.ReplicatedLog;
import io.quorate.api.watch.Event;
import io.quorate.api.watch.Watch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.function.Consumer;

/**
 * Consumes an {@link EventLog}, and stores its offset in a file so that it can resume after a
 * restart. Delivery is at least once, because the offset is stored after the event is handled.
 */
public final class EventConsumer implements AutoCloseable {
  private final Path offsetFile;
  private final Watch watch;

  /** Resumes at the stored offset, or starts at the beginning if the file does not exist. */
  public EventConsumer(ReplicatedLog log, Path offsetFile) throws IOException {
    long offset = Files.exists(offsetFile) ? Long.parseLong(Files.readString(offsetFile)) : 1;
    this.offsetFile = offsetFile;
    this.watch = log.watch(offset);
  }

  /**
   * Waits for the next event and passes it to the handler.
   *
   * @throws io.quorate.api.error.EventsGone if the event is no longer retained
   */
  public void consumeNext(Consumer<String> handler) throws IOException, InterruptedException {
    Event event = watch.next();
    handler.accept(new String(event.payload(), UTF_8));
    storeOffset(event.index() + 1); // Each command publishes exactly one event.
  }

  private void storeOffset(long offset) throws IOException {
    Path temporary = offsetFile.resolveSibling(offsetFile.getFileName() + ".tmp");
    Files.writeString(
        temporary,
        Long.toString(offset),
        StandardOpenOption.CREATE,
        StandardOpenOption.TRUNCATE_EXISTING,
        StandardOpenOption.SYNC);
    Files.move(temporary, offsetFile, StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public void close() {
    watch.close();
  }
}
