// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.queue;

import io.quorate.api.ReadConsistency;
import io.quorate.api.ReplicatedLog;
import io.quorate.samples.json.Json;
import java.time.Duration;
import java.util.List;

/**
 * A client of the queue. Each producer or consumer uses its own instance. Calls block, and fail
 * with a {@link java.util.concurrent.CompletionException} whose cause is a {@link
 * io.quorate.api.error.ConsensusException}.
 */
public final class QueueClient implements AutoCloseable {
  private final ReplicatedLog log;

  private QueueClient(ReplicatedLog log) {
    this.log = log;
  }

  /** Creates a client. The log manages its session, and replaces it if it expires. */
  public static QueueClient open(ReplicatedLog log) {
    return new QueueClient(log);
  }

  /**
   * Sends a message.
   *
   * @param group the message group, or empty for none; the messages of a group are received in
   *     order, one at a time
   * @param deduplicationId identifies duplicates for five minutes; empty disables deduplication
   * @return the ID of the message, or of the original if it is a duplicate
   */
  public long sendMessage(String group, String deduplicationId, String body) {
    return submit(new Command.Send(group, deduplicationId, body), Long.class);
  }

  /**
   * Receives up to {@code most} messages, possibly none. They are hidden from other consumers until
   * the visibility timeout expires. Delete each processed message before then.
   */
  public List<Message> receiveMessages(int most, Duration visibilityTimeout) {
    // Check whether any message is available first, because a read is much cheaper than a
    // replicated command.
    return attributes(ReadConsistency.bounded(Duration.ofSeconds(1))).receivable() == 0
        ? List.of()
        : List.of(submit(new Command.Receive(most, visibilityTimeout.toMillis()), Message[].class));
  }

  /**
   * Deletes a message. Returns false if the receipt is no longer valid because the visibility
   * timeout has expired.
   */
  public boolean deleteMessage(Message.Receipt receipt) {
    return submit(new Command.Delete(receipt), Boolean.class);
  }

  /**
   * Restarts the visibility timeout; zero releases the message. Returns false if the receipt has
   * expired.
   */
  public boolean changeMessageVisibility(Message.Receipt receipt, Duration visibilityTimeout) {
    return submit(
        new Command.ChangeVisibility(receipt, visibilityTimeout.toMillis()), Boolean.class);
  }

  /** Returns the queue's statistics. */
  public Attributes attributes(ReadConsistency consistency) {
    return Json.read(log.read(new byte[0], consistency).join(), Attributes.class);
  }

  private <T> T submit(Command command, Class<T> type) {
    return Json.read(log.submit(Json.write(command)).join().result(), type);
  }

  /** Does nothing, because the session belongs to the log. */
  @Override
  public void close() {}
}
