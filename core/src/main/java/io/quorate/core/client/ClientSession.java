// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.NodeId;
import io.quorate.api.Receipt;
import io.quorate.api.Session;
import io.quorate.api.error.Closed;
import io.quorate.api.error.ConsensusException;
import io.quorate.api.error.ConsensusException.Outcome;
import io.quorate.api.error.Overloaded;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.Clock;
import io.quorate.core.port.CommandTracer;
import io.quorate.core.port.CommandTracer.Command;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.session.OpenSession;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The client's half of a session: numbers the commands, keeps them until they are answered, and
 * sends all unanswered ones again, in order, whenever a replica was of no use.
 *
 * <p>Invariants: {@code low ≤ next ≤ low + window}; every number in {@code [low, next)} has a call
 * in the ring, answered or not; the call at {@code low} is not answered. So whatever may fail for
 * the caller's own fault does so before a number is taken.
 *
 * <p>A refusal describes one attempt, not the command. A command ends as {@code NOT_APPLIED} only
 * if every attempt was refused and no ticket exists. That check and the decision never to send it
 * again are made in one critical section.
 */
final class ClientSession implements Session {
  private static final int SILENCES_MAX = 2;

  /**
   * What may be on its way; one command always may, however large. More would wait at the replica,
   * be refused there, and sent again with all that follows it.
   */
  static final long SENT_BYTES_MAX = 8L << 20;

  /** What a slow line or disk carries in a second: so much longer is an answer awaited. */
  private static final long SLOW_BYTES_A_SECOND = 4L << 20;

  private static final long NEVER = Long.MAX_VALUE;

  /** Pauses that grow with each retry. */
  private static final long BACK_OFF = -1;

  private static final long NOBODY_LEADS = -2;

  private static final class Call {
    private byte[] command;
    private final Answer<Receipt> answer;
    private final long deadlineNanos;

    /** What the tracer says of who submitted it; null if there is no tracer. */
    private final @Nullable Object caller;

    /** Sendings that did not end with a sure refusal: while there are any, nobody can know. */
    private int openSends;

    private boolean answered;

    /** Whether it is among what the current attempt has sent and was not answered. */
    private boolean counted;

    /** The caller was told that nobody knows; the number is still to be filled. */
    private boolean late;

    /** Not to be sent yet, nor what follows: its ticket is being kept. */
    private boolean held;

    /** Whether a ticket was issued, with which another client can submit it at any time. */
    private boolean ticketed;

    /** Whether the session stopped sending it without learning that it was applied. */
    private boolean abandoned;

    /** Permanent refusals that did not end the call because its outcome was unknown. */
    private int rejections;

    private long sequence;
    private @Nullable Refusal last;

    Call(byte[] command, ClientOptions options, long deadlineNanos) {
      CommandTracer tracer = options.tracer();
      this.command = command;
      this.answer = new Answer<>(options.callbacks());
      this.deadlineNanos = deadlineNanos;
      this.caller = tracer == null ? null : tracer.caller();
    }

    /** Given up: a number that the group has to step over. */
    boolean isGap() {
      return abandoned || (answered && openSends == 0);
    }

    /** Returns true if the command may have been applied, or still may be. */
    boolean mayApply() {
      return openSends > 0 || ticketed;
    }

    /** Returns the error for a refusal that ends the call. */
    ConsensusException errorOf(Refusal refusal) {
      if (!mayApply()) {
        return Errors.ofCommand(refusal);
      }
      return openSends > 0 ? Errors.afterOpenAttempt(refusal) : Errors.withTicket(refusal);
    }

    /** What is known when there is no more time to wait. */
    Refusal verdict(RefusalCode ofUnsent, String why) {
      Refusal refusal = last;
      return Refusal.of(
          mayApply() ? RefusalCode.INDETERMINATE : ofUnsent,
          why + (refusal == null ? "" : "; last refusal: " + refusal.text()));
    }
  }

  /** One sending of the window to one replica; refusals of earlier ones are ignored. */
  private final class Attempt implements ReplySink {
    private final NodeId node;
    private final Gateway gateway;

    Attempt(NodeId node, Gateway gateway) {
      this.node = node;
      this.gateway = gateway;
    }

    @Override
    public void done(long sequence, long index, long epoch, byte[] result) {
      answered(sequence, new Receipt(index, epoch, result), null);
    }

    @Override
    public void refused(long sequence, Refusal refusal) {
      onRefused(this, sequence, refusal);
    }

    @Override
    public void flush() {}
  }

  private final LogClient client;

  /** Null if it was taken up by its number. */
  private final @Nullable OpenSession opening;

  private final long id;
  private final GroupIdentity openedIn;
  private final long keepAliveNanos;
  private final Clock clock;
  private final ClientOptions options;
  private final Backoff backoff;
  private final @Nullable Call[] ring = new @Nullable Call[1024];

  /** Of a batch, what has no number yet: if there is anything, the window is full. */
  private final ArrayDeque<Call> behind = new ArrayDeque<>();

  private long low;
  private long next;

  /** First number that the current attempt has not sent yet. */
  private long unsent;

  /** Of what it has sent and was not answered. */
  private long sentBytes;

  private @Nullable Attempt attempt;
  private long resendNanos = NEVER;
  private long progressNanos;
  private long turnDueNanos = NEVER;
  private int silences;
  private long aliveNanos;
  private Future<?> signOfLife = CompletableFuture.completedFuture(null);
  private boolean closed;
  private @Nullable Refusal expired;

  ClientSession(
      LogClient client,
      @Nullable OpenSession opening,
      OpenSession.Opened opened,
      long nextSequence,
      Clock clock,
      ClientOptions options,
      RandomGenerator random) {
    this.client = client;
    this.opening = opening;
    this.id = opened.session();
    this.openedIn = opened.group();
    this.keepAliveNanos = opened.ttlNanos() / 3;
    this.clock = clock;
    this.options = options;
    this.backoff = new Backoff(options, random);
    this.low = nextSequence;
    this.next = nextSequence;
    this.unsent = nextSequence;
    this.aliveNanos = clock.now().monotonicNanos();
  }

  @Override
  public long id() {
    return id;
  }

  @Override
  public CompletableFuture<Receipt> submit(byte[] command) {
    return submit(command, client.timeoutNanos());
  }

  @Override
  public CompletableFuture<Receipt> submit(byte[] command, Duration timeout) {
    return submit(command, LogClient.nanosOf(timeout));
  }

  private CompletableFuture<Receipt> submit(byte[] command, long timeoutNanos) {
    Objects.requireNonNull(command, "command");
    long now = clock.now().monotonicNanos();
    return submit(new Call(command, options, now + timeoutNanos), now);
  }

  private CompletableFuture<Receipt> submit(Call call, long now) {
    boolean wake;
    Attempt sentTo = null;
    synchronized (this) {
      ConsensusException over = over();
      if (over != null) {
        return CompletableFuture.failedFuture(over);
      }
      if (next - low >= options.windowMax()) {
        return CompletableFuture.failedFuture(
            new Overloaded(
                "session " + id + " has " + (next - low) + " unanswered commands, the most it may",
                Duration.ofMillis(1)));
      }
      wake = beginsToWait(now, call.deadlineNanos);
      number(call);
      if (sendWaiting(now)) {
        sentTo = attempt;
      }
    }
    if (sentTo != null) {
      sentTo.gateway.flush();
    }
    if (wake) {
      client.wake();
    }
    return call.answer;
  }

  @Override
  public List<CompletableFuture<Receipt>> submitAll(List<byte[]> commands) {
    long now = clock.now().monotonicNanos();
    long deadline = now + client.timeoutNanos();
    List<Call> calls = new ArrayList<>(commands.size());
    for (byte[] command : commands) {
      Objects.requireNonNull(command, "command");
      calls.add(new Call(command, options, deadline));
    }
    boolean wake = false;
    Attempt sentTo = null;
    ConsensusException over;
    synchronized (this) {
      over = over();
      if (over == null) {
        wake = beginsToWait(now, deadline);
        behind.addAll(calls);
        moveIn();
        if (sendWaiting(now)) {
          sentTo = attempt;
        }
      }
    }
    if (sentTo != null) {
      sentTo.gateway.flush();
    }
    if (wake) {
      client.wake();
    }
    List<CompletableFuture<Receipt>> answers = new ArrayList<>(calls.size());
    for (Call call : calls) {
      answers.add(over == null ? call.answer : CompletableFuture.failedFuture(over));
    }
    return answers;
  }

  @Override
  public CompletableFuture<Receipt> submitRepeatable(byte[] command, Consumer<byte[]> keep) {
    Objects.requireNonNull(command, "command");
    Objects.requireNonNull(keep, "keep");
    OpenSession opened = opening;
    if (opened == null) {
      throw new UnsupportedOperationException(
          "a session that was taken up by its number gives no tickets: open one");
    }
    long now = clock.now().monotonicNanos();
    Call call = new Call(command, options, now + client.timeoutNanos());
    call.held = true;
    call.ticketed = true;
    CompletableFuture<Receipt> answer = submit(call, now);
    if (answer != call.answer) {
      return answer; // refused: it has no number
    }
    boolean kept = false;
    try {
      keep.accept(ticketOf(opened, call).encode());
      kept = true;
    } finally {
      release(call, kept);
    }
    return answer;
  }

  private synchronized Ticket ticketOf(OpenSession opened, Call call) {
    return new Ticket(opened, id, call.sequence, Math.min(low, call.sequence), call.command);
  }

  /**
   * Lets a command go whose ticket is kept.
   *
   * @param wanted or else the number is one that the group steps over
   */
  private void release(Call call, boolean wanted) {
    synchronized (this) {
      call.held = false;
      if (!wanted) {
        call.answered = true;
        moveUp();
      }
      progressNanos = clock.now().monotonicNanos();
      sendWaiting(progressNanos);
    }
    flush();
  }

  /** Why no command is taken any more; null while some are. */
  private @Nullable ConsensusException over() {
    Refusal gone = expired;
    if (gone != null) {
      return Errors.ofCommand(gone);
    }
    return closed ? new Closed("session " + id + " is closed") : null;
  }

  /** A command comes; says whether the timers sleep for longer than it can. */
  private boolean beginsToWait(long now, long deadlineNanos) {
    boolean asleep = false;
    if (low == next) {
      progressNanos = now;
      asleep = turnDueNanos > now + patrolNanos(); // nothing was in flight
    }
    return asleep || turnDueNanos > deadlineNanos;
  }

  private void number(Call call) {
    call.sequence = next;
    ring[at(next++)] = call;
    if (call.caller != null) {
      trace(call, call.caller);
    }
  }

  /** Of a session that was taken up by its number only the replicas know the nonce, and tell. */
  private void trace(Call call, Object caller) {
    CommandTracer tracer = options.tracer();
    OpenSession opened = opening;
    if (tracer != null && opened != null && tracer.traces(opened.nonce(), call.sequence)) {
      Command command = new Command(opened.nonce(), id, call.sequence);
      call.answer.whenLeft(tracer.submitted(client.group(), command, caller)::ended);
    }
  }

  /** Numbers what waits behind the window, as far as there is room. */
  private void moveIn() {
    while (!behind.isEmpty() && next - low < options.windowMax()) {
      Call call = behind.remove();
      if (!call.answer.isOver()) { // else it was cancelled
        number(call);
      }
    }
  }

  private Attempt currentAttempt() {
    Attempt current = attempt;
    if (current == null) {
      NodeId node = client.route().current();
      current = new Attempt(node, client.route().gateway(node));
      attempt = current;
    }
    return current;
  }

  /**
   * Sends what was not sent yet, in order, as far as the bound allows.
   *
   * @return whether there was anything
   */
  private boolean sendWaiting(long nowNanos) {
    boolean sent = false;
    unsent = Math.max(unsent, low);
    while (unsent < next
        && resendNanos == NEVER) { // else refused on the spot, as the rest would be
      Call call = ring[at(unsent)];
      if (call != null && (call.held || call.isGap())) {
        break; // what follows a gap would be refused until everything before it is answered
      }
      if (call != null && !call.answered) {
        if (sentBytes > 0 && sentBytes + call.command.length > SENT_BYTES_MAX) {
          break;
        }
        sentBytes += call.command.length;
        call.counted = true;
        aliveNanos = nowNanos;
        sent = true;
        send(currentAttempt(), unsent++, call);
      } else {
        unsent++;
      }
    }
    return sent;
  }

  private void send(Attempt to, long sequence, Call call) {
    call.openSends++;
    byte[] command = call.command;
    try {
      to.gateway.submit(
          openedIn,
          CommandKind.SESSION,
          id,
          sequence,
          low,
          command,
          0,
          command.length,
          to,
          sequence);
    } catch (RuntimeException | Error e) { // for want of memory, say: the number is taken
      onRefused(to, sequence, Refusal.of(RefusalCode.INDETERMINATE, "sending failed: " + e));
    }
  }

  private void flush() {
    Attempt current;
    synchronized (this) {
      current = attempt;
    }
    if (current != null) {
      current.gateway.flush();
    }
  }

  private void answered(
      long sequence, @Nullable Receipt receipt, @Nullable ConsensusException failure) {
    Call call;
    Attempt sentTo;
    synchronized (this) {
      call = callAt(sequence);
      if (call == null || call.answered) {
        return; // a repeated answer: the command was sent more than once
      }
      sentTo = retire(call);
    }
    complete(call, sentTo, receipt, failure);
  }

  /**
   * Takes a call out of the window, so that it is never sent again. The caller holds the lock.
   *
   * @return the attempt to flush if this let later commands leave, otherwise null
   */
  private @Nullable Attempt retire(Call call) {
    call.answered = true;
    if (call.counted) {
      sentBytes -= call.command.length;
    }
    progressNanos = clock.now().monotonicNanos();
    silences = 0;
    backoff.reset();
    moveUp();
    return unsent < next && sendWaiting(progressNanos) ? attempt : null;
  }

  private static void complete(
      Call call,
      @Nullable Attempt sentTo,
      @Nullable Receipt receipt,
      @Nullable ConsensusException failure) {
    if (sentTo != null) {
      sentTo.gateway.flush();
    }
    if (receipt != null) {
      call.answer.done(receipt);
    } else if (failure != null) {
      call.answer.failed(failure);
    }
  }

  private void moveUp() {
    while (low < next) {
      Call lowest = ring[at(low)];
      if (lowest != null && !lowest.answered) {
        break;
      }
      ring[at(low)] = null;
      low++;
    }
    moveIn();
  }

  private void onRefused(Attempt from, long sequence, Refusal refusal) {
    synchronized (this) {
      Call call = callAt(sequence);
      if (call != null && refusal.code().outcome() == Outcome.NOT_APPLIED) {
        call.openSends--;
        call.last = refusal;
      }
    }
    switch (refusal.code()) {
      case COMMAND_FAILED, RESULT_DROPPED, STALE_SEQUENCE -> {
        answered(sequence, null, Errors.ofCommand(refusal));
      }
      case TOO_LARGE, UNSUPPORTED, EPOCH_OVER -> onRejected(from, sequence, refusal);
      case SESSION_EXPIRED -> end(refusal);
      case NOT_LEADER, NOT_READY, HALTED, CLOSED, INDETERMINATE, NOT_COMMITTED ->
          leave(from, refusal);
      case OVERLOADED, OUT_OF_ORDER, WINDOW_FULL, SESSION_LIMIT -> resendAfter(from, BACK_OFF);
    }
  }

  /**
   * Handles a refusal that this replica would repeat. Limits and access rules can differ between
   * replicas, so while another attempt is open the others are asked for the result. After one
   * refusal per replica the command is given up, because it would block its session for ever. Later
   * commands acknowledge its number, which lets the group step over it.
   */
  private void onRejected(Attempt from, long sequence, Refusal refusal) {
    int replicas = client.route().nodes().size();
    Call call;
    ConsensusException failure = null;
    Attempt sentTo = null;
    synchronized (this) {
      call = callAt(sequence);
      if (call == null || call.answered) {
        call = null;
      } else if (call.openSends == 0 || ++call.rejections >= replicas) {
        failure = call.errorOf(refusal);
        call.abandoned = true;
        sentTo = retire(call);
      }
    }
    if (call == null) {
      resendAfter(from, 0);
    } else if (failure == null) {
      leave(from, refusal);
    } else {
      complete(call, sentTo, null, failure);
      resendAfter(from, 0);
    }
  }

  /** Sends the window to another replica. */
  private void leave(Attempt from, Refusal refusal) {
    boolean current;
    synchronized (this) {
      current = from == attempt;
    }
    boolean known = current && client.route().leave(from.node, refusal);
    boolean atOnce = known && refusal.code() == RefusalCode.NOT_LEADER;
    resendAfter(from, atOnce ? 0 : NOBODY_LEADS);
  }

  /**
   * Schedules another sending of the window.
   *
   * @param pause or {@link #BACK_OFF}, or {@link #NOBODY_LEADS}
   */
  private void resendAfter(Attempt from, long pause) {
    synchronized (this) {
      if (from != attempt) {
        return;
      }
      if (resendNanos == NEVER) {
        long wait =
            pause == BACK_OFF
                ? backoff.next()
                : pause == NOBODY_LEADS ? backoff.whileNobodyLeads() : pause;
        resendNanos = clock.now().monotonicNanos() + wait;
      }
    }
    client.wake();
  }

  private void end(Refusal refusal) {
    List<Call> calls = new ArrayList<>();
    List<Call> unnumbered;
    synchronized (this) {
      unnumbered = List.copyOf(behind);
      behind.clear();
      if (expired == null) {
        expired = refusal;
      }
      for (long each = low; each < next; each++) {
        Call call = ring[at(each)];
        if (call != null && !call.answered) {
          call.answered = true;
          calls.add(call);
        }
      }
      low = next;
    }
    for (Call call : calls) {
      call.answer.failed(
          Errors.ofCommand(
              call.mayApply()
                  ? Refusal.of(
                      RefusalCode.INDETERMINATE,
                      "session " + id + " expired while the command was in flight")
                  : refusal));
    }
    for (Call call : unnumbered) {
      call.answer.failed(Errors.ofCommand(refusal));
    }
  }

  /** Retries, patience and signs of life. */
  long turn(Now now) {
    long nanos = now.monotonicNanos();
    List<Long> late = new ArrayList<>();
    List<Call> unnumbered = new ArrayList<>();
    boolean keepAlive = false;
    NodeId silentNode = null;
    long due;
    synchronized (this) {
      if (ended()) {
        return NEVER;
      }
      boolean waits = low < next;
      Attempt current = attempt;
      if (waits && resendNanos == NEVER && current != null && isQuiet(nanos)) {
        if (client.route().current().equals(current.node)) {
          silentNode = current.node;
        } else {
          resendNanos = nanos; // another one was found
        }
      }
      if (waits && resendNanos == NEVER && nanos - progressNanos >= patienceNanos()) {
        silences = Math.min(silences + 1, SILENCES_MAX);
        Attempt silent = attempt;
        if (silent != null) {
          client.route().leave(silent.node, (NodeId) null);
        }
        resendNanos = nanos;
      }
      if (resendNanos <= nanos) {
        resend(nanos);
      }
      long deadline = NEVER;
      for (long each = low; each < next; each++) {
        Call call = ring[at(each)];
        if (call != null && !call.answered && !call.late) {
          if (call.deadlineNanos <= nanos) {
            late.add(each);
          } else {
            deadline = Math.min(deadline, call.deadlineNanos);
          }
        }
      }
      while (!behind.isEmpty() && behind.element().deadlineNanos <= nanos) {
        unnumbered.add(behind.remove());
      }
      if (!behind.isEmpty()) {
        deadline = Math.min(deadline, behind.element().deadlineNanos); // all have the same patience
      }
      long keepAliveDue = aliveNanos + keepAliveNanos;
      if (keepAliveDue <= nanos) {
        aliveNanos = nanos;
        keepAliveDue = nanos + keepAliveNanos;
        keepAlive = signOfLife.isDone(); // the one under way is repeated until it is answered
      }
      due = Math.min(deadline, Math.min(resendNanos, keepAliveDue));
      if (waits) {
        if (resendNanos == NEVER) { // else patience is over already, and the pause before it counts
          due = Math.min(due, progressNanos + patienceNanos());
          due = Math.min(due, Math.max(progressNanos, nanos) + client.quietNanos());
        }
      }
      if (waits || nanos - progressNanos < options.attemptTimeout().toNanos()) {
        // Also for a while after the last answer: a caller that comes back at once need not wake
        // anybody then.
        due = Math.min(due, nanos + patrolNanos());
      }
      turnDueNanos = Math.max(due, nanos + 1);
    }
    flush();
    if (silentNode != null) {
      client.askWhoLeads(silentNode, id, nanos);
    }
    if (keepAlive) {
      signOfLife = client.keepAlive(openedIn, id);
    }
    for (long sequence : late) {
      expire(sequence);
    }
    for (Call call : unnumbered) {
      call.answer.failed(
          Errors.ofCommand(
              Refusal.of(
                  RefusalCode.OVERLOADED, "not sent in time: those before it took too long")));
    }
    return Math.max(due, nanos + 1);
  }

  /** Whether so little comes from the leader that the others had better be asked. */
  private boolean isQuiet(long nanos) {
    return nanos - progressNanos >= client.quietNanos();
  }

  /** How exact the timers are. */
  private long patrolNanos() {
    return options.attemptTimeout().toNanos() / 4;
  }

  /** Doubles with each silence: whoever is slow under load must not get all of it again at once. */
  private long patienceNanos() {
    long carryNanos = sentBytes * 1_000_000_000 / SLOW_BYTES_A_SECOND;
    return (options.attemptTimeout().toNanos() + carryNanos) << silences;
  }

  private void resend(long nanos) {
    resendNanos = NEVER;
    progressNanos = nanos;
    attempt = null;
    dropUnwanted();
    unsent = low;
    sentBytes = 0;
    for (long each = low; each < next; each++) {
      Call call = ring[at(each)];
      if (call != null) {
        call.counted = false;
      }
    }
    sendWaiting(nanos);
  }

  /**
   * What the caller has given up, and no replica can have, is never sent. Later commands step over
   * the number. (What may have been sent must be sent until it is known: it may fill the number.)
   */
  private void dropUnwanted() {
    for (long each = low; each < next; each++) {
      Call call = ring[at(each)];
      if (call != null && call.openSends == 0 && call.answer.isOver()) {
        call.answered = true;
      }
    }
    moveUp();
  }

  /** The caller's patience is over. */
  private void expire(long sequence) {
    Call call;
    ConsensusException failure;
    Attempt sentTo = null;
    synchronized (this) {
      call = callAt(sequence);
      if (call == null || call.answered) {
        return;
      }
      Refusal known = call.last;
      if (call.openSends == 0) {
        failure =
            call.errorOf(
                known == null ? Refusal.of(RefusalCode.NOT_READY, "not sent in time") : known);
        sentTo = retire(call);
      } else {
        // It stays in the window and is retried: only so does the session learn what became of it.
        failure =
            Errors.ofCommand(
                call.verdict(
                    RefusalCode.INDETERMINATE, "no answer in time; it is still being retried"));
        call.late = true;
        call.command = call.command.clone(); // the caller may use the array again
      }
    }
    complete(call, sentTo, null, failure);
  }

  synchronized boolean ended() {
    return expired != null || (closed && low == next);
  }

  void giveUp(String why) {
    List<Call> calls = new ArrayList<>();
    synchronized (this) {
      closed = true;
      for (long each = low; each < next; each++) {
        Call call = ring[at(each)];
        if (call != null && !call.answered) {
          call.answered = true;
          calls.add(call);
        }
      }
      low = next;
      calls.addAll(behind);
      behind.clear();
    }
    for (Call call : calls) {
      call.answer.failed(Errors.ofCommand(call.verdict(RefusalCode.CLOSED, why)));
    }
  }

  @Override
  public void close() {
    synchronized (this) {
      if (closed || expired != null) {
        return;
      }
    }
    giveUp("session " + id + " was closed");
    client.closeInGroup(openedIn, id);
  }

  private @Nullable Call callAt(long sequence) {
    return sequence < low || sequence >= next ? null : ring[at(sequence)];
  }

  private static int at(long sequence) {
    return (int) (sequence & 1023);
  }
}
