// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.verify;

import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.Bytes;
import io.quorate.core.log.Checksums;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Samples of results that a majority has confirmed, kept for comparison with a later replay.
 *
 * <pre>
 * offset  bytes
 *      0      8  "results1"
 *      8      4  CRC32C of the rest
 *     12      4  version of the code, negated
 *     16     24  end: slot, epoch, index
 *     40     20  digest: slot, index, value
 *     60     16  chain hash of the end
 *     76      4  number of samples
 *     80         samples: index (8), sum (4)
 *            24  optional state hash: slot, index, value
 *                optional padding
 * </pre>
 *
 * <p>Earlier releases do not negate the version, so their versions never equal ours. That keeps
 * both sides from comparing digests, which those releases compute differently for a {@code
 * RocksState}.
 *
 * @param version the version of the state machine that computed the results
 * @param state the latest state hash, which may be before or after the end
 */
public record ResultHashCheckpoint(
    int version, AppliedPosition end, List<ResultHashSample> samples, StateHash state) {
  private static final long MAGIC = 0x31_73_74_6c_75_73_65_72L;
  private static final int CRC_AT = 8;
  private static final int BODY_AT = 12;

  private static final int SAMPLES_AT = 76;
  private static final int PAGE_BYTES = 4096;

  /** The number of evenly spaced samples, chosen so that a checkpoint fits in one page. */
  private static final int SAMPLES_MAX = 320;

  private static final int STATE_BYTES = 24;

  /** Creates a checkpoint without a state hash. */
  public ResultHashCheckpoint(int version, AppliedPosition end, List<ResultHashSample> samples) {
    this(version, end, samples, StateHash.NONE);
  }

  /**
   * Creates a checkpoint from sampled result hashes. It covers the commands up to {@code end} that
   * may be replayed after a restart.
   */
  public static ResultHashCheckpoint of(
      ResultHashHistory history, AppliedPosition end, int version) {
    return new ResultHashCheckpoint(
        version, end, history.sample(history.oldestPin(), end.index(), SAMPLES_MAX));
  }

  /**
   * Creates the checkpoint that a diverged replica must reproduce when it replays its log. The
   * checkpoint holds the replica's own results before the first mismatch, followed by the
   * majority's result or digest.
   */
  public static ResultHashCheckpoint ofMajority(
      ResultHashHistory history, AppliedPosition end, int version, Divergence difference) {
    if (difference.inDigest()) {
      StateDigest theirs =
          new StateDigest(end.digest().slot(), end.digest().index(), difference.otherHash());
      return of(history, end.withDigest(theirs), version);
    }
    List<ResultHashSample> samples =
        new ArrayList<>(history.sample(history.oldestPin(), difference.after(), SAMPLES_MAX));
    if (samples.isEmpty() || samples.getLast().index() != difference.after()) {
      // Any initial value works, because only the differences between hash samples are compared.
      samples = new ArrayList<>(List.of(new ResultHashSample(difference.after(), 0)));
    }
    samples.add(
        new ResultHashSample(
            difference.through(), samples.getLast().sum() + difference.otherHash()));
    return new ResultHashCheckpoint(version, end.withDigest(StateDigest.NONE), samples);
  }

  /** Returns the part of this checkpoint that describes the commands after an index. */
  public ResultHashCheckpoint after(long index, ResultHashHistory history) {
    List<ResultHashSample> later =
        history.sample(Math.max(index, history.oldestPin()), end.index(), SAMPLES_MAX);
    return new ResultHashCheckpoint(version, end, later, state).since(index);
  }

  /** Returns a copy without the samples before an index. */
  public ResultHashCheckpoint since(long index) {
    return between(index, Long.MAX_VALUE);
  }

  ResultHashCheckpoint between(long from, long through) {
    long digestIndex = end.digest().index();
    return new ResultHashCheckpoint(
        version,
        digestIndex > from && digestIndex <= through ? end : end.withDigest(StateDigest.NONE),
        samples.stream().filter(each -> each.index() >= from && each.index() <= through).toList(),
        state);
  }

  /**
   * Returns the state hash unless it includes unconfirmed commands. Such a state may have diverged,
   * so it must not be saved again with the results of a later run.
   */
  public StateHash confirmedState() {
    return state.index() <= coveredIndex() ? state : StateHash.NONE;
  }

  /** Returns a copy with the given state hash. */
  public ResultHashCheckpoint withState(StateHash other) {
    return new ResultHashCheckpoint(version, end, samples, other);
  }

  /** Returns a copy that expects the same results, but ends at a later position. */
  public ResultHashCheckpoint extendedTo(AppliedPosition later) {
    return new ResultHashCheckpoint(version, later.withDigest(end.digest()), samples, state);
  }

  /** Returns a checkpoint that confirms any results up to the end of this one. */
  public ResultHashCheckpoint acceptingAll() {
    return new ResultHashCheckpoint(
        version, end.withDigest(StateDigest.NONE), List.of(new ResultHashSample(end.index(), 0)));
  }

  /**
   * Returns the last index that the samples cover. If the replica had diverged, that is the first
   * mismatch.
   */
  public long coveredIndex() {
    return samples.isEmpty() ? 0 : samples.getLast().index();
  }

  /** Returns the encoded checkpoint. */
  public byte[] encode() {
    ByteWriter out = new ByteWriter().putLong(MAGIC).putInt(0).putInt(-version);
    out.putLong(end.slot()).putLong(end.epoch()).putLong(end.index());
    end.digest().writeTo(out);
    out.putHash(end.hash());
    ResultHashSample.write(samples, out);
    byte[] bytes =
        out.putLong(state.slot()).putLong(state.index()).putLong(state.value()).toBytes();
    Bytes.putInt(bytes, CRC_AT, checksum(bytes));
    return bytes;
  }

  /** Returns the encoded checkpoint padded to a page, which storage can overwrite in place. */
  public byte[] encodePadded() {
    byte[] exact = encode();
    byte[] bytes = Arrays.copyOf(exact, Math.max(exact.length, PAGE_BYTES));
    Bytes.putInt(bytes, CRC_AT, checksum(bytes));
    return bytes;
  }

  /** Decodes a checkpoint. Returns null if the bytes are damaged or have another format. */
  public static @Nullable ResultHashCheckpoint decode(byte[] bytes) {
    if (bytes.length < SAMPLES_AT + Integer.BYTES
        || Bytes.getLong(bytes, 0) != MAGIC
        || Bytes.getInt(bytes, CRC_AT) != checksum(bytes)) {
      return null;
    }
    var in = ByteReader.of(bytes, "the saved results");
    var _ = in.skip(BODY_AT);
    int version = -in.getInt();
    long slot = in.getLong();
    long epoch = in.getLong();
    long index = in.getLong();
    StateDigest digest = StateDigest.read(in);
    AppliedPosition end = new AppliedPosition(slot, epoch, in.getHash(), index, digest);

    List<ResultHashSample> samples = ResultHashSample.read(in);
    StateHash state =
        in.remaining() < STATE_BYTES
            ? StateHash.NONE
            : new StateHash(in.getLong(), in.getLong(), in.getLong());
    return new ResultHashCheckpoint(version, end, samples, state);
  }

  /**
   * Compares this checkpoint with the results replayed so far.
   *
   * @return the first difference; null if there is none
   */
  public @Nullable Divergence differenceFrom(ResultHashHistory replay, int replayVersion) {
    Divergence difference = replay.compare(samples, 0).difference();
    if (difference != null || replayVersion != version) {
      return difference;
    }
    StateDigest own = replay.digestAt(end.digest().slot());
    return own.exists() && !own.equals(end.digest())
        ? Divergence.ofDigest(own, end.digest().value())
        : null;
  }

  private static int checksum(byte[] bytes) {
    return Checksums.crc32c(bytes, BODY_AT, bytes.length - BODY_AT);
  }
}
