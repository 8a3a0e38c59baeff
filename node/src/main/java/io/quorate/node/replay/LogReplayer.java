// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.replay;

import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.apply.Applier;
import io.quorate.core.apply.LoggedCommand;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.snapshot.SnapshotInput;
import io.quorate.core.snapshot.SnapshotSection;
import io.quorate.core.verify.Divergence;
import io.quorate.core.verify.ResultHashCheckpoint;
import io.quorate.core.verify.ResultHashSample;
import io.quorate.node.plugin.StoredState;
import io.quorate.node.replay.ReplayedMachine.Reply;
import io.quorate.node.replica.StateMachineNameFile;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Applies stored snapshots and log entries to new code, and compares the outcome with the stored
 * result hashes, later snapshots and the old code. Throws {@link ReplayDifference} at the first
 * difference.
 */
public final class LogReplayer {
  private final StoredState stored;
  private final ReplayedMachine current;
  private final @Nullable ReplayedMachine old;
  private final Deque<SnapshotRef> snapshots;
  private final @Nullable ResultHashCheckpoint hashes;
  private final List<String> skipped = new ArrayList<>();
  private final boolean compareResults;
  private boolean resultsDiffer;
  private int nextSample;
  private long commands;
  private long comparedCommands;
  private long commandsAtLastSnapshot;
  private long lastLogSlot;

  /** Creates a replayer for empty state machines. */
  public LogReplayer(
      StoredState stored,
      StateMachine newCode,
      @Nullable StateMachine oldCode,
      boolean compareResults,
      Function<StateMachine, Applier> appliers) {
    this.compareResults = compareResults;
    this.stored = stored;
    current = new ReplayedMachine("new code", newCode, appliers.apply(newCode));
    old =
        oldCode == null ? null : new ReplayedMachine("old code", oldCode, appliers.apply(oldCode));
    snapshots = new ArrayDeque<>(stored.snapshots());
    hashes = stored.results() == null ? null : ResultHashCheckpoint.decode(stored.results());
  }

  /** Checks the name, and optionally skips everything before the latest snapshot. */
  public void start(boolean fromLatestSnapshot) {
    String mismatch =
        StateMachineNameFile.mismatch(stored.stateMachineName(), current.machine.name());
    if (snapshots.isEmpty() && mismatch != null) {
      throw new ReplayDifference("the data " + mismatch);
    }
    if (fromLatestSnapshot && !snapshots.isEmpty()) {
      restore(snapshots.getLast());
      snapshots.clear();
    }
  }

  /** Applies the next entry of the log, unless the state before it is not available. */
  public void accept(Entry entry) {
    restoreBefore(entry.slot());
    lastLogSlot = entry.slot();
    if (!isAt(entry.slot() - 1, entry.parentHash())) {
      return;
    }
    List<Reply> replies = current.apply(entry);
    count(entry);
    if (old != null) {
      List<Reply> expected = old.apply(entry);
      for (int i = 0; i < replies.size(); i++) {
        resultsDiffer |= !expected.get(i).matches(replies.get(i));
        if (resultsDiffer && compareResults) {
          long index = entry.firstIndex() + i;
          throw new ReplayDifference(
              "the result of command "
                  + index
                  + " differs"
                  + old.format(LoggedCommand.in(entry, index))
                  + old.format(expected.get(i))
                  + current.format(replies.get(i))
                  + "\n"
                  + "  If this change is intended, pass --ignore-results or call"
                  + " ignoringResults()");
        }
      }
    }
    int passed = nextSample;
    while (nextSample < samples().size()
        && samples().get(nextSample).index() <= entry.lastIndex()) {
      nextSample++;
    }
    if (nextSample > passed) {
      compare(hashes, entry, replies);
    }
    compare(current.applier.loggedResults(), entry, replies);
  }

  private List<ResultHashSample> samples() {
    return hashes == null ? List.of() : hashes.samples();
  }

  private void count(Entry entry) {
    boolean hashed =
        nextSample < samples().size() && samples().getFirst().index() < entry.firstIndex();
    long count =
        LoggedCommand.allIn(entry).stream()
            .filter(command -> command.kind().isUserCommand())
            .count();
    commands += count;
    comparedCommands += hashed || old != null ? count : 0;
  }

  private void compare(@Nullable ResultHashCheckpoint expected, Entry entry, List<Reply> replies) {
    Divergence found =
        expected == null
            ? null
            : expected.differenceFrom(current.applier.history(), current.machine.version());
    if (found == null || !compareResults) {
      return;
    }
    String text = found.describe() + " differs from the stored hash";
    long index = found.through();
    if (!found.inDigest() && index == found.after() + 1 && index >= entry.firstIndex()) {
      text +=
          current.format(LoggedCommand.in(entry, index))
              + current.format(replies.get((int) (index - entry.firstIndex())));
    }
    throw new ReplayDifference(
        text
            + (old == null
                ? "\n"
                    + "  To see both results, pass the deployed code with --old-jars or"
                    + " comparedWith()"
                : "\n"
                    + "  The old code returns the same results. It may not be deterministic, or"
                    + " may not be the code that wrote the data"));
  }

  private boolean isAt(long slot, ChainHash hash) {
    return current.applier.appliedSlot() == slot && current.applier.appliedHash().equals(hash);
  }

  private void restoreBefore(long slot) {
    while (!snapshots.isEmpty() && snapshots.getFirst().slot() < slot) {
      restore(snapshots.removeFirst());
    }
  }

  private void restore(SnapshotRef snapshot) {
    commandsAtLastSnapshot = commands;
    if (isAt(snapshot.slot(), snapshot.hash())) {
      current.restoreSameState(snapshot, stored.opener(), "the stored snapshot");
    } else {
      current.restore(snapshot, stored.opener());
      compareRewritten(snapshot);
    }
    if (old != null) {
      old.restore(snapshot, stored.opener());
    }
  }

  /** Detects data that {@code restore} drops or changes without an exception. */
  private void compareRewritten(SnapshotRef snapshot) {
    Fingerprint original = new Fingerprint();
    int version;
    try (InputStream in = new BufferedInputStream(stored.opener().open(snapshot))) {
      SnapshotInput input = new SnapshotInput(in);
      version = input.header().version();
      input.openSection(SnapshotSection.SESSIONS).close();
      input.openSection(SnapshotSection.STATE).transferTo(original);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Fingerprint rewritten = current.fingerprint(/* forComparison= */ false);
    if (original.matches(rewritten)) {
      return;
    }
    String name = "the snapshot after command " + snapshot.lastIndex();
    // A state machine that overrides writeForComparison need not write the same bytes twice.
    if (version == current.machine.snapshotVersion()
        && rewritten.matches(current.fingerprint(/* forComparison= */ true))
        && !original.matchesInAnyOrder(rewritten)) {
      throw new ReplayDifference(
          name
              + " changes when the new code restores and writes it. Check that restore() reads"
              + " every field, or raise version() if the format has changed");
    }
    skipped.add("the content of " + name + ": the new code restores it, but writes other bytes");
  }

  /** Checks the final state, and the upgrade to the new version. */
  public void finish() throws IOException {
    restoreBefore(Long.MAX_VALUE);
    if (current.applier.appliedSlot() == 0) {
      throw new IOException(
          "found no snapshot and no log to replay. For an S3 group, also pass its configuration"
              + " file");
    }
    if (lastLogSlot > current.applier.appliedSlot()) {
      skipped.add(
          "the log after command "
              + current.applier.appliedIndex()
              + ": entries are missing. Use a new copy of the directory");
    }
    if (!compareResults) {
      skipped.add("the results, as requested");
    } else if (comparedCommands < commands) {
      skipped.add(
          "the results of "
              + (commands - comparedCommands)
              + (commands - comparedCommands == 1 ? " command" : " commands")
              + ": the hashes are not stored. Pass the deployed code with --old-jars or"
              + " comparedWith()");
    }
    if (old != null) {
      old.withSnapshot(
          (snapshot, opener) -> current.restoreSameState(snapshot, opener, "that of the old code"));
      // Running replicas tolerate different results only if their states write the same bytes.
      if (resultsDiffer
          && !old.fingerprint(/* forComparison= */ true)
              .matches(current.fingerprint(/* forComparison= */ true))) {
        throw new ReplayDifference(
            "the new code would halt a replica: it changes both results and the bytes of the"
                + " snapshot. Keep the old snapshot format until the new version is active");
      }
    } else if (commands > commandsAtLastSnapshot) {
      skipped.add(
          "the final state: no snapshot contains it. Pass the deployed code with --old-jars or"
              + " comparedWith()");
    }
    restoreOwnSnapshot();
    if (current.machine.version() > current.applier.version()) {
      current.upgrade();
      restoreOwnSnapshot();
    }
  }

  private void restoreOwnSnapshot() throws IOException {
    current.withSnapshot((snapshot, opener) ->
        current.restoreSameState(
            snapshot, opener, "the state that the new code restores from its own snapshot"));
  }

  /** Returns the number of client commands that were replayed. */
  public long commands() {
    return commands;
  }

  /** Returns the checks that could not run, each with its reason. */
  public List<String> skipped() {
    return skipped;
  }
}
