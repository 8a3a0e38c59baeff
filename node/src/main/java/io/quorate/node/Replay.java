// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.GroupId;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.apply.Applier;
import io.quorate.core.apply.ApplyOptions;
import io.quorate.core.apply.RocksDigest;
import io.quorate.core.group.LogSeal;
import io.quorate.core.identity.Membership;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.runtime.switching.BackendMetadata;
import io.quorate.core.session.SessionLimits;
import io.quorate.core.verify.ResultHashCheckpoint;
import io.quorate.node.backup.BackupProgress;
import io.quorate.node.plugin.SharedLog;
import io.quorate.node.plugin.StartException;
import io.quorate.node.plugin.StorageEngine;
import io.quorate.node.plugin.StoredState;
import io.quorate.node.replay.LogReplayer;
import io.quorate.node.replay.ReplayDifference;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs new code on a backup or on a copy of a data directory, and reports the first difference. The
 * data is not changed, and effects are not executed.
 *
 * <pre>{@code
 * Replay.of("copy/accounts/n1").assertMatches(new Accounts());
 * }</pre>
 *
 * <p>This class is immutable. Each configuration method returns a modified copy.
 */
public final class Replay {
  /**
   * The outcome of a replay.
   *
   * @param difference a description of the first difference, or empty if none was found
   * @param commands the number of client commands that were replayed
   * @param skipped the checks that could not run, each with its reason
   */
  public record Report(Optional<String> difference, long commands, List<String> skipped) {
    /** Makes an immutable copy of the list. */
    public Report {
      skipped = List.copyOf(skipped);
    }
  }

  private final String source;
  private final @Nullable Path config;
  private final @Nullable Supplier<? extends StateMachine> oldCode;
  private final boolean fromLatestSnapshot;
  private final boolean compareResults;

  private Replay(
      String source,
      @Nullable Path config,
      @Nullable Supplier<? extends StateMachine> oldCode,
      boolean fromLatestSnapshot,
      boolean compareResults) {
    this.source = source;
    this.config = config;
    this.oldCode = oldCode;
    this.fromLatestSnapshot = fromLatestSnapshot;
    this.compareResults = compareResults;
  }

  /**
   * Returns a replay of a data directory that is not in use, or of the path or address of a backup.
   */
  public static Replay of(String source) {
    return new Replay(Objects.requireNonNull(source, "source"), null, null, false, true);
  }

  /**
   * Returns a copy that takes the bucket settings and the skipped commands from the group's
   * configuration file.
   */
  public Replay config(Path file) {
    return new Replay(source, file, oldCode, fromLatestSnapshot, compareResults);
  }

  /**
   * Returns a copy that also runs the deployed code, and compares every result and the final state.
   */
  public Replay comparedWith(Supplier<? extends StateMachine> deployed) {
    return new Replay(source, config, deployed, fromLatestSnapshot, compareResults);
  }

  /** Returns a copy that ignores the data before the latest snapshot, as a restart does. */
  public Replay fromLatestSnapshot() {
    return new Replay(source, config, oldCode, true, compareResults);
  }

  /** Returns a copy that compares only states, for code that changes a result on purpose. */
  public Replay ignoringResults() {
    return new Replay(source, config, oldCode, fromLatestSnapshot, false);
  }

  /**
   * Like {@link #run}, but throws an {@link AssertionError} at a difference, and prints skipped
   * checks to standard error.
   */
  public void assertMatches(StateMachine machine) throws IOException {
    Report report = run(machine);
    if (report.difference().isPresent()) {
      throw new AssertionError(report.difference().get());
    }
    report.skipped().forEach(check -> System.err.println("quorate: skipped " + check));
  }

  /**
   * Replays the data. This call blocks.
   *
   * @param machine an empty instance of the new code
   * @throws IOException if the backup cannot be read, or there is nothing to replay
   * @throws StartException if the directory or the log in the bucket cannot be read
   */
  public Report run(StateMachine machine) throws IOException {
    try {
      if (new File(source).isDirectory()) {
        return replayDirectory(Path.of(source), machine);
      }
      if (!source.contains("://") && !new File(source).exists()) {
        throw new IOException(
            source + " does not exist. Specify a backup or <data-dir>/<group>/<node>");
      }
      return replayBackup(machine);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private Report replayDirectory(Path directory, StateMachine machine) throws IOException {
    StorageEngine storage = ConfigReader.defaultStorage();
    StoredState stored = storage.readState(directory);
    BackendMetadata lastSwitch = BackendSettingsFile.readRecord(storage, directory);
    QuorateConfig group = config == null ? null : ConfigReader.readAnyNode(config, Map.of());
    Optional<SharedLog> bucket =
        Optional.ofNullable(group)
            .map(it ->
                lastSwitch == null ? it : BackendSpecs.overlayStored(it, lastSwitch.backend()))
            .flatMap(QuorateStorage::sharedLog);
    return replay(
        stored,
        machine,
        lastSwitch == null ? 0 : lastSwitch.seal().generation(),
        group,
        rocksDigestOf(stored, storage.readMembersFile(directory)),
        replayer -> {
          List<String> damage =
              bucket.isPresent()
                  ? bucket.get().read(stored.group(), replayer::accept)
                  : storage.readLog(directory, replayer::accept);
          return damage.isEmpty() && replayer.commands() == 0
              ? List.of(
                  "the results: the log has no commands"
                      + (group == null
                          ? ". For an S3 group, also pass its configuration file"
                          : ""))
              : damage.stream().map(problem -> "a damaged part of the log: " + problem).toList();
        });
  }

  private Report replayBackup(StateMachine machine) throws IOException {
    Backups backups =
        config == null ? Backups.unconfigured() : Backups.configured(config, Map.of());
    // Verify the backup first, so that damage is not blamed on the code.
    StoredBackup backup = backups.find(source);
    GroupId group = backup.verify(BackupProgress.NONE).group();
    SnapshotRef snapshot = backup.header().draft("backup");
    return replay(
        new StoredState(group, List.of(snapshot), _ -> backup.open(), null, null),
        machine,
        LogSeal.generationOf(LogSeal.of(snapshot)),
        null,
        RocksDigest.CONTENTS,
        replayer ->
            List.of(
                "the results: a backup has no commands. Replay a data directory to check them"));
  }

  /**
   * Decides like the replica. Where that would halt, guesses from the release that saved the
   * results, which is safe because nothing is written.
   */
  private static RocksDigest rocksDigestOf(StoredState stored, byte @Nullable [] members) {
    if (members != null && Membership.hasHistoryDigests(members)) {
      return RocksDigest.HISTORY;
    }
    byte[] results = stored.results();
    ResultHashCheckpoint saved = results == null ? null : ResultHashCheckpoint.decode(results);
    return saved != null && saved.version() < 0 ? RocksDigest.HISTORY : RocksDigest.CONTENTS;
  }

  /** Runs the replay. {@code log} feeds the entries to the replayer, and returns skipped checks. */
  private Report replay(
      StoredState stored,
      StateMachine machine,
      int generation,
      @Nullable QuorateConfig group,
      RocksDigest storedDigest,
      Function<LogReplayer, List<String>> log)
      throws IOException {
    var options =
        new ApplyOptions(
            /* autoUpgrade= */ true,
            /* verifyResults= */ true,
            ApplyOptions.DEFAULT.applyTimeout(),
            group == null ? List.of() : group.replica().stateMachine().skipped());
    RocksDigest configured = group == null ? RocksDigest.AUTO : group.replica().rocksDigest();
    var replayer =
        new LogReplayer(
            stored,
            machine,
            oldCode == null ? null : oldCode.get(),
            compareResults,
            code -> {
              Applier applier = new Applier(stored.group(), code, SessionLimits.DEFAULT, options);
              applier.assumeRocksDigest(configured.orElse(storedDigest));
              applier.startGeneration(generation);
              return applier;
            });
    try {
      replayer.start(fromLatestSnapshot);
      List<String> skipped = new ArrayList<>(log.apply(replayer));
      replayer.finish();
      skipped.addAll(replayer.skipped());
      return new Report(Optional.empty(), replayer.commands(), skipped);
    } catch (ReplayDifference e) {
      return new Report(
          Optional.of(String.valueOf(e.getMessage())), replayer.commands(), replayer.skipped());
    }
  }
}
