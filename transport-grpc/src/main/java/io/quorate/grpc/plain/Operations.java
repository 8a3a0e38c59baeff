// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.plain;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
import io.quorate.api.error.SessionExpired;
import io.quorate.api.watch.Event;
import io.quorate.core.client.ProxyClient;
import io.quorate.core.client.SessionRef;
import io.quorate.core.events.EventPage;
import io.quorate.core.outbox.Origin;
import io.quorate.core.port.Gateway;
import io.quorate.core.session.Nonce;
import io.quorate.core.session.SessionLimits;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The operations on a group that the methods of plain services are built from. */
public final class Operations {
  private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** The largest index or sequence number. Arithmetic on such numbers cannot overflow. */
  private static final long NUMBER_MAX = 1L << 62;

  private Operations() {}

  /** The fields that make a command safe to retry. They are all empty if it has no session. */
  public record CommandId(ByteString session, long sequence, long firstPending) {}

  /**
   * The messages of a watch.
   *
   * @param event returns the message for an event, or nothing to omit it
   * @param progress returns the message for the next index and ordinal, or is null to send none
   */
  public record WatchMessages<R>(
      Function<Event, Optional<R>> event, @Nullable BiFunction<Long, Integer, R> progress) {}

  /** Submits a command. */
  public static <R extends MessageLite> void submit(
      PlainCall<?, R> call, CommandId id, byte[] command, Function<Receipt, R> response) {
    call.checkSize(command.length);
    ProxyClient proxy = call.group().proxy();
    if (id.session.isEmpty()) {
      if (id.sequence != 0 || id.firstPending != 0) {
        throw Statuses.error(
            Status.INVALID_ARGUMENT,
            "sequence and first_pending need a session. Pass the token from OpenSession");
      }
      call.respondWith(proxy.submitOnce(command, call.timeoutNanos()), response);
      return;
    }
    checkRange("sequence", id.sequence, 1, NUMBER_MAX);
    long windowStart = Math.max(1, id.sequence - SessionLimits.DEFAULT.inFlightMax() + 1);
    checkRange("first_pending", id.firstPending, windowStart, id.sequence);
    inSession(
        call,
        id.session,
        session ->
            call.respondWith(
                proxy.submit(session, id.sequence, id.firstPending, command, call.timeoutNanos()),
                response));
  }

  /** Runs an action if the session is open and belongs to the caller. Otherwise fails the call. */
  static void inSession(PlainCall<?, ?> call, ByteString session, Consumer<SessionRef> action) {
    List<String> caller = call.principal();
    SessionToken token = SessionToken.decode(session, caller);
    Nonce nonce = SessionToken.nonce(token.secret(), caller);
    checkHistory(call, token);
    call.askLocal(
        (replica, sink) -> replica.findSession(token.session(), nonce, sink, 0),
        found -> {
          checkHistory(call, token); // The replica may have learned its group id in the meantime.
          if (found.result().length == 0) {
            throw new SessionExpired("the session is closed or has expired. Open a new session");
          }
          action.accept(new SessionRef(token.group(), token.session(), nonce));
        });
  }

  /** A backup contains its sessions, but not their later commands, which a retry would repeat. */
  private static void checkHistory(PlainCall<?, ?> call, SessionToken token) {
    if (token.group().conflictsWith(call.group().history().get().id())) {
      throw new SessionExpired(
          "the session is from another group, or from before a restore. Open a new session");
    }
  }

  /** Runs a query, which is linearizable unless {@code localMinIndex} is given. */
  public static <R extends MessageLite> void read(
      PlainCall<?, R> call,
      @Nullable Long localMinIndex,
      byte[] query,
      Function<Receipt, R> response) {
    call.checkSize(query.length);
    if (localMinIndex == null) {
      call.respondWith(call.group().proxy().read(query, call.timeoutNanos()), response);
    } else {
      checkRange("local_min_index", localMinIndex, 0, NUMBER_MAX);
      ReadConsistency local = ReadConsistency.local(localMinIndex);
      call.askLocal(
          (replica, sink) -> replica.read(local, query, sink, 0),
          receipt -> call.send(response.apply(receipt)));
    }
  }

  /**
   * Streams the events of the local replica.
   *
   * @param index the index of the first event, or 0 for the replica's current position
   */
  public static <R extends MessageLite> void watch(
      PlainCall<?, R> call, long index, int ordinal, WatchMessages<R> response) {
    checkRange("the start of the watch", index, 0, NUMBER_MAX);
    checkRange(
        "from_ordinal", Integer.toUnsignedLong(ordinal), 0, index == 0 ? 0 : Integer.MAX_VALUE);
    if (index == 0) {
      // No event has index 0, so the replica responds at once, with the index that it has applied.
      askForEvents(call, new Origin(0, 0), page -> watch(call, page.index() + 1, 0, response));
    } else {
      call.sendHeaders();
      poll(call, new Origin(index, ordinal), response);
    }
  }

  private static <R extends MessageLite> void poll(
      PlainCall<?, R> call, Origin from, WatchMessages<R> response) {
    call.whenReady(() ->
        askForEvents(
            call,
            from,
            page ->
                poll(call, sendPage(call, EventPage.decode(page.result()), response), response)));
  }

  private static void askForEvents(PlainCall<?, ?> call, Origin from, Consumer<Receipt> then) {
    byte[] query = new EventPage.Query(from, POLL_NANOS).encode();
    call.askLocal((replica, sink) -> replica.ask(Gateway.Subject.EVENTS, query, sink, 0), then);
  }

  /**
   * Sends as many events as the client accepts, and returns the next position. The others are
   * requested again later, so that a slow watcher holds no page.
   */
  private static <R extends MessageLite> Origin sendPage(
      PlainCall<?, R> call, EventPage page, WatchMessages<R> response) {
    call.checkAccess();
    if (page.gone()) {
      throw Statuses.error(
          Status.OUT_OF_RANGE,
          "the events before index "
              + page.next().index()
              + " are no longer retained, or a restore has undone them. Read the current state,"
              + " then watch from the next index");
    }
    Optional<R> last = Optional.empty();
    for (Event event : page.events()) {
      if (!call.isReady()) {
        return new Origin(event.index(), event.ordinal());
      }
      last = response.event().apply(event);
      last.ifPresent(call::send);
    }
    var progress = response.progress();
    if (progress != null && last.isEmpty() && call.isReady()) {
      call.send(progress.apply(page.next().index(), page.next().ordinal()));
    }
    return page.next();
  }

  private static void checkRange(String field, long value, long min, long max) {
    if (value < min || value > max) {
      throw Statuses.error(
          Status.INVALID_ARGUMENT,
          "%s must be between %s and %s, was %s"
              .formatted(field, min, max, Long.toUnsignedString(value)));
    }
  }
}
