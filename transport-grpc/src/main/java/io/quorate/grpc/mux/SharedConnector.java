// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.mux;

import io.grpc.Channel;
import io.grpc.Status;
import io.quorate.api.GroupId;
import io.quorate.core.time.Backoff;
import io.quorate.grpc.ConnectionFailureReason;
import io.quorate.grpc.EventLoops;
import io.quorate.grpc.GrpcChannelFactory;
import io.quorate.grpc.codec.Frame;
import io.quorate.grpc.codec.MessageStream;
import io.quorate.grpc.codec.StreamType;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Connects to one process on behalf of many groups. While the process is down, it makes one attempt
 * at a time for all of them. When the process returns, it paces their handshakes.
 *
 * <p>The state is confined to one event loop, which also runs the connection and all callbacks. The
 * public methods are thread-safe.
 */
public final class SharedConnector {
  /** Peer handshakes write to the disk, so thousands at once would time out. */
  private static final int HANDSHAKES_MAX = 32;

  /** Limits the retries of groups that the process rejects to about 100 per second. */
  private static final long RETRY_SPACING_NANOS = 10_000_000;

  /** How long an unused connection stays open for the other members. */
  private static final long LINGER_NANOS = 1_000_000_000;

  /** How long requests are collected for one attempt while the process is down. */
  private static final long COLLECT_NANOS = 50_000_000;

  private record Request(
      Consumer<Lease> onOpened, Consumer<ConnectionFailureReason> onFailure, Runnable onEnd) {}

  private final ConnectionTarget target;
  private final Backoff backoff;
  private final EventLoops loops;
  private final Executor loop;
  private final AtomicInteger members = new AtomicInteger();
  private final Queue<Request> requests = new ArrayDeque<>();

  /** The retries that wait for the process to return. */
  private final Map<Member, Runnable> parked = new LinkedHashMap<>();

  /** The members that wait to repeat a failed handshake. */
  private final Set<Member> rejected = new HashSet<>();

  private volatile @Nullable PooledConnection connection;
  private volatile @Nullable ConnectionFailureReason problem;

  /** Completes with the attempt in progress. Later callbacks of that attempt are ignored. */
  private CompletableFuture<Void> attempt = CompletableFuture.completedFuture(null);

  private Duration timeout = Duration.ZERO;
  private boolean redialScheduled;

  /** Whether a channel is being created. That can outlast an attempt, and then serves the next. */
  private boolean preparing;

  private int dials;
  private int handshakes;

  SharedConnector(ConnectionTarget target, Backoff backoff, EventLoops loops) {
    this.loops = loops;
    this.loop = loops.next();
    this.target = target;
    this.backoff = backoff;
  }

  Member join(Runnable onLeave) {
    members.incrementAndGet();
    return new Member(onLeave);
  }

  @Nullable Channel sharedConnection() {
    PooledConnection current = connection;
    return current != null && current.mode() == PooledConnection.Mode.SHARED
        ? current.channel()
        : null;
  }

  /** Serves the waiting requests, or starts the attempt that they need. */
  private void advance() {
    while (attempt.isDone() && !requests.isEmpty() && handshakes < HANDSHAKES_MAX) {
      PooledConnection current = connection;
      if (current == null || needsNegotiation(current)) {
        connect();
        return;
      }
      Request request = requests.remove();
      Lease lease = new Lease(current, request.onEnd());
      try {
        request.onOpened().accept(lease);
      } catch (Throwable e) {
        // Report every failure, or the caller would wait forever.
        lease.release();
        request
            .onFailure()
            .accept(classify(Status.INTERNAL.withDescription(e.toString()).withCause(e)));
      }
    }
  }

  /** A single client has nothing to share, and saves a round trip. Peers need the heartbeats. */
  private boolean needsNegotiation(PooledConnection current) {
    return current.mode() == PooledConnection.Mode.UNDECIDED
        && (target.peer() || members.get() > 1);
  }

  private void connect() {
    PooledConnection current = connection;
    CompletableFuture<Void> own = startAttempt();
    if (current != null) {
      current.negotiate(
          () -> onConnected(own, current),
          status -> {
            retire(current);
            onFailure(own, status);
          });
      return;
    }
    if (preparing) {
      return;
    }
    preparing = true;
    GrpcChannelFactory.open(
        loops,
        target.endpoint(),
        dials++,
        target.tls(),
        target.token(),
        target.messageBytesMax(),
        channel -> loop.execute(() -> onChannel(new PooledConnection(loops, channel, target))),
        status -> loop.execute(() -> onNoChannel(status)));
  }

  private CompletableFuture<Void> startAttempt() {
    CompletableFuture<Void> own = new CompletableFuture<>();
    attempt = own;
    String text = "the handshake did not complete within " + timeout.toMillis() + " ms";
    // Start the timer in a later task, so that it excludes the class loading in a new JVM.
    loop.execute(() ->
        loops.scheduleHere(
            () -> onFailure(own, Status.CANCELLED.withDescription(text)), timeout.toNanos()));
    return own;
  }

  private void onNoChannel(Status status) {
    preparing = false;
    onFailure(attempt, status);
  }

  private void onChannel(PooledConnection created) {
    preparing = false;
    CompletableFuture<Void> own = attempt;
    if (own.isDone()) {
      retire(created);
      return;
    }
    connection = created;
    if (needsNegotiation(created)) {
      own.complete(null);
      connect();
    } else {
      onConnected(own, created);
    }
  }

  private void onConnected(CompletableFuture<Void> own, PooledConnection current) {
    if (own.complete(null)) {
      problem = null;
      backoff.reset();
      resumeParked(member -> true);
      advance();
      closeLaterIfUnused(current);
    }
  }

  private void onFailure(CompletableFuture<Void> own, Status status) {
    if (!own.complete(null)) {
      return;
    }
    PooledConnection current = connection;
    if (current != null) {
      retire(current);
    }
    ConnectionFailureReason before = problem;
    ConnectionFailureReason reason = classify(status);
    problem = reason;
    List<Request> failed = List.copyOf(requests);
    requests.clear();
    failed.forEach(request -> request.onEnd().run());
    loops.forEachInBatches(failed, request -> request.onFailure().accept(reason));
    // A new text counts once it repeats, or texts that vary would wake all groups on each attempt.
    if (before != null && (reason.equals(before) || reason.kind() != before.kind())) {
      resumeParked(member -> !reason.equals(member.knownProblem)); // Each group must report it.
    }
    scheduleRedial();
  }

  private ConnectionFailureReason classify(Status status) {
    return ConnectionFailureReason.of(target.endpoint(), status, target.tls());
  }

  private void scheduleRedial() {
    if (redialScheduled || parked.isEmpty()) {
      return;
    }
    redialScheduled = true;
    loops.scheduleHere(
        () -> {
          redialScheduled = false;
          resumeParked(member -> !member.wanted.getAsBoolean());
          if (attempt.isDone() && !parked.isEmpty()) {
            connect();
          }
        },
        backoff.afterDisconnect(0));
  }

  private void resumeParked(Predicate<Member> which) {
    List<Member> resumed = parked.keySet().stream().filter(which).toList();
    List<Runnable> retries = resumed.stream().map(parked::remove).toList();
    loops.forEachInBatches(retries, Runnable::run);
  }

  /** Stops giving out a connection. It closes when its last user has released it. */
  private void retire(PooledConnection old) {
    if (connection == old) {
      connection = null;
    }
    old.closeIfUnused();
  }

  private void onReleased(PooledConnection released) {
    if (connection != released) {
      released.closeIfUnused();
    } else if (attempt.isDone()) { // Otherwise another group is negotiating on this connection.
      if (!released.isConnected()
          || released.rejectsAll()
          || (released.isUnused() && members.get() <= 1)) {
        retire(released);
      } else {
        closeLaterIfUnused(released);
      }
    }
  }

  private void closeLaterIfUnused(PooledConnection current) {
    if (current.isUnused()) {
      loops.scheduleHere(
          () -> {
            if (current.isUnused() && attempt.isDone()) {
              retire(current);
            }
          },
          LINGER_NANOS);
    }
  }

  /** One group's registration. It makes one connection attempt at a time. */
  public final class Member {
    private final Runnable onLeave;
    private final AtomicBoolean left = new AtomicBoolean();

    /** Why this member's last request failed, or null if it got a connection. */
    private @Nullable ConnectionFailureReason knownProblem;

    private BooleanSupplier wanted = () -> true;

    private Member(Runnable onLeave) {
      this.onLeave = onLeave;
    }

    /** Requests the connection. One of the callbacks runs later, on its event loop. */
    public void open(
        Duration connectTimeout,
        Consumer<Lease> onOpened,
        Consumer<ConnectionFailureReason> onFailure) {
      // Attempts to reach a dead process last long, but are no sign of overload.
      Runnable onEnd = isShared() && problem == null ? loops.congestion().onHandshake() : () -> {};
      loop.execute(() -> {
        forgetRetry();
        timeout = connectTimeout;
        knownProblem = null;
        requests.add(
            new Request(onOpened, onFailure.andThen(reason -> knownProblem = reason), onEnd));
        if (!isDownForAll()) {
          advance();
        } else if (requests.size() == 1) {
          loops.scheduleHere(SharedConnector.this::advance, COLLECT_NANOS);
        }
      });
    }

    /**
     * Schedules this member's next attempt. If the connection is shared, the attempt waits until
     * the process is reachable, and the delay grows with the number of rejected groups.
     *
     * @param wanted once this returns false, {@code dial} no longer waits for the process
     * @param failed whether the last attempt ended before its handshake completed
     */
    public Future<?> retry(Runnable dial, BooleanSupplier wanted, long delayNanos, boolean failed) {
      // Unlike with a FutureTask, a successful cancel() guarantees that the attempt does not start.
      CompletableFuture<Void> started = new CompletableFuture<>();
      Runnable task =
          () -> {
            if (started.complete(null)) {
              dial.run();
            }
          };
      loop.execute(() -> {
        if (left.get()) {
          return;
        }
        if (isDownForAll()) {
          this.wanted = wanted;
          parked.put(this, task);
          scheduleRedial();
          return;
        }
        long spacingNanos = failed ? rejected.size() * RETRY_SPACING_NANOS : 0;
        if (failed) {
          rejected.add(this);
        }
        loops.scheduleHere(
            () -> {
              rejected.remove(this);
              task.run();
            },
            delayNanos + spacingNanos);
      });
      return started;
    }

    /** Returns true if other groups use the same connection. */
    public boolean isShared() {
      return members.get() > 1;
    }

    /** Returns true if the connection is shared, and the last attempt to open it failed. */
    public boolean isDownForAll() {
      return problem != null && isShared();
    }

    private void forgetRetry() {
      parked.remove(this);
      rejected.remove(this);
    }

    /** Ends the registration. Its lease stays valid until it is released. */
    public void leave() {
      if (!left.getAndSet(true)) {
        members.decrementAndGet();
        onLeave.run();
        loop.execute(this::forgetRetry);
      }
    }
  }

  /** One group's use of a connection, from its handshake until its calls have ended. */
  public final class Lease {
    private final PooledConnection leased;
    private final Runnable onHandshakeEnd;
    private boolean handshaking = target.peer();
    private boolean accepted;
    private boolean released;

    private Lease(PooledConnection leased, Runnable onHandshakeEnd) {
      this.onHandshakeEnd = onHandshakeEnd;
      this.leased = leased;
      leased.retain();
      if (handshaking) {
        handshakes++;
      }
    }

    /** Returns a stream that has not been started. Must be called on the event loop. */
    public MessageStream<Frame> newStream(StreamType type, @Nullable GroupId group) {
      return leased.newStream(type, group);
    }

    /** Returns the channel for unary calls. */
    public Channel channel() {
      return leased.channel();
    }

    /** Makes later requests open a new connection. The current users keep this one. */
    public void discard() {
      loop.execute(() -> retire(leased));
    }

    /** Records a successful handshake, and lets the next group start its own. */
    public void onEstablished() {
      loop.execute(() -> {
        if (!released) {
          accepted = true;
          leased.onAccepted();
          endHandshake();
        }
      });
    }

    private void endHandshake() {
      onHandshakeEnd.run();
      if (handshaking) {
        handshaking = false;
        handshakes--;
        advance();
      }
    }

    /** Releases the connection. The caller must end its own calls. */
    public void release() {
      loop.execute(() -> {
        if (released) {
          return;
        }
        released = true;
        leased.release(accepted);
        onReleased(leased);
        endHandshake();
      });
    }
  }
}
