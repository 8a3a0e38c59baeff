// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.replay;

import io.quorate.api.statemachine.Codec;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.api.statemachine.TypedStateMachine;
import io.quorate.core.apply.Applier;
import io.quorate.core.apply.CapturedSnapshot;
import io.quorate.core.apply.FatalApplyException;
import io.quorate.core.apply.LoggedCommand;
import io.quorate.core.apply.SnapshotCalls;
import io.quorate.core.apply.SnapshotFailedException;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.Slab;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.outbox.FrozenOutbox;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.session.GroupMetadata;
import io.quorate.core.snapshot.SnapshotInput;
import io.quorate.node.plugin.StoredState;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One state machine in a replay. Its failures are thrown as {@link ReplayDifference}. */
final class ReplayedMachine {
  private static final int TEXT_CHARS_MAX = 300;

  /** The response to a command: either a result or a refusal. */
  record Reply(byte @Nullable [] result, @Nullable Refusal refusal) {
    boolean matches(Reply other) {
      return Arrays.equals(result, other.result);
    }
  }

  /** Reads a snapshot that is available only during the call. */
  interface SnapshotConsumer {
    void accept(SnapshotRef snapshot, StoredState.SnapshotOpener opener);
  }

  final StateMachine machine;
  final Applier applier;
  private final String label;

  ReplayedMachine(String label, StateMachine machine, Applier applier) {
    this.label = label;
    this.machine = machine;
    this.applier = applier;
  }

  List<Reply> apply(Entry entry) {
    List<Reply> replies = new ArrayList<>();
    try {
      applier.apply(
          entry,
          new Applier.ReplyHandler() {
            @Override
            public void onResult(int ordinal, long index, long epoch, byte[] result) {
              replies.add(new Reply(result, null));
            }

            @Override
            public void onRejected(int ordinal, Refusal refusal) {
              replies.add(new Reply(null, refusal));
            }
          });
    } catch (FatalApplyException e) {
      throw failure("would halt a replica", e);
    }
    return replies;
  }

  /** Applies the entry with which a leader would activate the state machine's version. */
  void upgrade() {
    byte[] proposal = GroupMetadata.versionProposal(machine.version());
    Slab.Writer slab = new Slab.Writer(proposal.length);
    slab.append(CommandKind.OPEN_SESSION, 0, 0, 0, proposal, 0, proposal.length);
    apply(
        Entry.seal(
            slab.frame(),
            EntryKind.COMMANDS,
            applier.appliedSlot() + 1,
            applier.appliedEpoch(),
            applier.appliedIndex() + 1,
            1,
            applier.timeFloorNanos(),
            applier.appliedHash()));
  }

  void restore(SnapshotRef snapshot, StoredState.SnapshotOpener opener) {
    SnapshotInput.Opener buffered = () -> new BufferedInputStream(opener.open(snapshot));
    try {
      long stateBytes = SnapshotInput.measureState(buffered);
      try (InputStream in = buffered.open()) {
        applier.restore(snapshot, new SnapshotInput(in, stateBytes));
      }
    } catch (IOException e) {
      throw failure("cannot restore the snapshot after command " + snapshot.lastIndex(), e);
    }
  }

  /**
   * Restores a snapshot, which must not change the state. The same code summarizes both states, so
   * the snapshot may have an older format.
   */
  void restoreSameState(SnapshotRef snapshot, StoredState.SnapshotOpener opener, String origin) {
    Fingerprint before = fingerprint(/* forComparison= */ true);
    Fingerprint outbox = outbox();
    restore(snapshot, opener);
    Fingerprint after = fingerprint(/* forComparison= */ true);
    String where = " after command " + snapshot.lastIndex() + " differs from " + origin;
    if (!before.matches(after)) {
      throw new ReplayDifference(
          "the state"
              + where
              + (before.matchesInAnyOrder(after)
                  ? ". Only the order of the bytes differs: write snapshots in a fixed order, or"
                      + " implement writeForComparison()"
                  : ""));
    }
    if (!outbox.matches(outbox())) {
      throw new ReplayDifference("a pending timer or effect" + where);
    }
  }

  /** Writes a snapshot to a temporary file, and passes it to the consumer. */
  void withSnapshot(SnapshotConsumer consumer) throws IOException {
    Path file = Files.createTempFile("quorate-replay", ".snapshot");
    try {
      SnapshotRef snapshot;
      try (CapturedSnapshot captured = applier.capture();
          OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
        captured.writeTo(out);
        snapshot = captured.draft("replay");
      }
      consumer.accept(snapshot, _ -> Files.newInputStream(file));
    } catch (SnapshotFailedException e) {
      throw failure("cannot write a snapshot", e);
    } finally {
      Files.deleteIfExists(file);
    }
  }

  private Fingerprint outbox() {
    Fingerprint fingerprint = new Fingerprint();
    FrozenOutbox outbox = applier.outbox().freeze();
    for (int i = 0; outbox != null && i < outbox.count(); i++) {
      byte[] record = outbox.record(i);
      fingerprint.write(record, 0, record.length);
    }
    return fingerprint;
  }

  Fingerprint fingerprint(boolean forComparison) {
    try (SnapshotSource source = new SnapshotCalls(machine).capture()) {
      Fingerprint state = new Fingerprint();
      if (forComparison) {
        source.writeForComparison(state);
      } else {
        source.writeTo(state);
      }
      return state;
    } catch (IOException | RuntimeException e) {
      throw failure("cannot write a snapshot", e);
    }
  }

  /** Formats a command as a line of a report. */
  String format(LoggedCommand command) {
    return "\n  command: "
        + (command.kind().isUserCommand()
            ? decode(command.payload(), TypedStateMachine::commands)
            : command.type());
  }

  /** Formats a response as a line of a report. */
  String format(Reply reply) {
    return "\n  "
        + label
        + ": "
        + (reply.refusal() != null
            ? reply.refusal().text()
            : decode(Objects.requireNonNull(reply.result()), TypedStateMachine::results));
  }

  private String decode(byte[] bytes, Function<TypedStateMachine<?, ?, ?>, Codec<?>> codec) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    if (text.chars().anyMatch(Character::isISOControl)
        || !Arrays.equals(bytes, text.getBytes(StandardCharsets.UTF_8))) {
      text = "0x" + HexFormat.of().formatHex(bytes);
    }
    try {
      if (machine instanceof TypedStateMachine<?, ?, ?> typed) {
        text = String.valueOf(codec.apply(typed).decode(bytes));
      }
    } catch (RuntimeException e) {
      text = "cannot decode " + text;
    }
    return text.length() > TEXT_CHARS_MAX ? text.substring(0, TEXT_CHARS_MAX) + "..." : text;
  }

  private ReplayDifference failure(String problem, Throwable cause) {
    return new ReplayDifference(
        "the "
            + label
            + " "
            + problem
            + ": "
            + Objects.requireNonNullElse(cause.getMessage(), cause),
        cause);
  }
}
