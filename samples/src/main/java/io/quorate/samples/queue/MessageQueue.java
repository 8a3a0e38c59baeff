// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.queue;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.samples.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The queue's state machine. Timers make in-flight messages visible again and expire deduplication
 * IDs. If the response to a receive is lost, the session returns the same messages on retry.
 */
public final class MessageQueue implements StateMachine {
  /** Number of deliveries after which a message becomes a dead letter. */
  public static final int RECEIVES_MAX = 3;

  /** How long a message with the same deduplication ID is treated as a duplicate. */
  public static final Duration DEDUPLICATION_INTERVAL = Duration.ofMinutes(5);

  private static final int DEAD_LETTERS_SHOWN = 1000;

  private final TreeMap<Long, Message> messages = new TreeMap<>();
  private final TreeMap<Long, Message> deadLetters = new TreeMap<>();
  private final TreeMap<String, Long> deduplicationIds = new TreeMap<>();

  /** The messages of each group, in order. */
  private final TreeMap<String, TreeSet<Long>> groups = new TreeMap<>();

  /**
   * The IDs of the messages that can be received now. A message can be received if it is not in
   * flight and no earlier message of its group remains in the queue.
   */
  private final TreeSet<Long> receivable = new TreeSet<>();

  private record Snapshot(
      List<Message> messages, List<Message> deadLetters, SortedMap<String, Long> sent) {}

  @Override
  public byte[] apply(byte[] command, ApplyContext context) {
    return Json.write(
        switch (Json.read(command, Command.class)) {
          case Command.Send send -> send(send, context);
          case Command.Receive receive -> receive(receive, context);
          case Command.Delete delete -> delete(delete.receipt(), context);
          case Command.ChangeVisibility change -> changeVisibility(change, context);
          case Command.Reappear reappear -> reappear(reappear.receipt());
          case Command.Forget forget -> deduplicationIds.remove(forget.deduplicationId()) != null;
        });
  }

  private long send(Command.Send send, ApplyContext context) {
    String deduplicationId = send.deduplicationId();
    if (!deduplicationId.isEmpty()) {
      Long earlier = deduplicationIds.get(deduplicationId);
      if (earlier != null) {
        return earlier;
      }
      context.schedule(
          "forget " + deduplicationId,
          context.time().plus(DEDUPLICATION_INTERVAL),
          Json.write(new Command.Forget(deduplicationId)));
      deduplicationIds.put(deduplicationId, context.index());
    }
    add(new Message(context.index(), send.group(), send.body(), 0, false));
    return context.index();
  }

  private List<Message> receive(Command.Receive receive, ApplyContext context) {
    List<Message> received =
        receivable.stream()
            .limit(Math.max(0, receive.most()))
            .map(id -> existing(id).received())
            .toList();
    // An exception discards the timers but not changes to the queue, so the queue changes last.
    received.forEach(message -> hide(message.receipt(), receive.visibilityMillis(), context));
    received.forEach(this::put);
    return received;
  }

  private boolean delete(Message.Receipt receipt, ApplyContext context) {
    Message message = inFlight(receipt);
    if (message == null) {
      return false;
    }
    remove(message);
    return context.cancel(timer(receipt));
  }

  private boolean changeVisibility(Command.ChangeVisibility change, ApplyContext context) {
    boolean good = inFlight(change.receipt()) != null;
    if (good) {
      hide(change.receipt(), change.visibilityMillis(), context);
    }
    return good;
  }

  private static void hide(Message.Receipt receipt, long millis, ApplyContext context) {
    context.schedule(
        timer(receipt),
        context.time().plusMillis(millis),
        Json.write(new Command.Reappear(receipt)));
  }

  private static String timer(Message.Receipt receipt) {
    return "reappear " + receipt.id();
  }

  private boolean reappear(Message.Receipt receipt) {
    Message message = inFlight(receipt);
    if (message == null) {
      return false;
    }
    if (message.receiveCount() < RECEIVES_MAX) {
      put(message.visible());
    } else {
      remove(message);
      deadLetters.put(message.id(), message);
    }
    return true;
  }

  /**
   * Returns the message for a receipt, or null if it was deleted, is visible again or was
   * redelivered.
   */
  private @Nullable Message inFlight(Message.Receipt receipt) {
    Message message = messages.get(receipt.id());
    return message != null && message.inFlight() && message.receipt().equals(receipt)
        ? message
        : null;
  }

  private Message existing(long id) {
    Message message = messages.get(id);
    if (message == null) {
      throw new IllegalStateException("message " + id + " does not exist");
    }
    return message;
  }

  private void add(Message message) {
    if (!message.group().isEmpty()) {
      groups.computeIfAbsent(message.group(), none -> new TreeSet<>()).add(message.id());
    }
    put(message);
  }

  private void put(Message message) {
    messages.put(message.id(), message);
    TreeSet<Long> group = groups.get(message.group());
    if (!message.inFlight() && (group == null || group.first() == message.id())) {
      receivable.add(message.id());
    } else {
      receivable.remove(message.id());
    }
  }

  private void remove(Message message) {
    messages.remove(message.id());
    receivable.remove(message.id());
    TreeSet<Long> group = groups.get(message.group());
    if (group != null) {
      group.remove(message.id());
      if (group.isEmpty()) {
        groups.remove(message.group());
      } else {
        put(existing(group.first())); // The next message of the group can now be received.
      }
    }
  }

  @Override
  public byte[] query(byte[] query) {
    List<String> dead =
        deadLetters.values().stream().limit(DEAD_LETTERS_SHOWN).map(Message::body).toList();
    return Json.write(new Attributes(messages.size(), receivable.size(), dead));
  }

  @Override
  public SnapshotSource capture() {
    Snapshot captured =
        new Snapshot(
            List.copyOf(messages.values()),
            List.copyOf(deadLetters.values()),
            new TreeMap<>(deduplicationIds));
    return out -> Json.writeTo(out, captured);
  }

  @Override
  public void restore(InputStream in, int version) throws IOException {
    Snapshot snapshot = Json.readFrom(in, Snapshot.class);
    messages.clear();
    groups.clear();
    receivable.clear();
    snapshot.messages().forEach(this::add);
    deadLetters.clear();
    snapshot.deadLetters().forEach(message -> deadLetters.put(message.id(), message));
    deduplicationIds.clear();
    deduplicationIds.putAll(snapshot.sent());
  }
}
