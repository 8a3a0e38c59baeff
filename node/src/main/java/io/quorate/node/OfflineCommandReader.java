// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.core.apply.LoggedCommand;
import io.quorate.core.log.Entry;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.plugin.StartException;
import io.quorate.node.plugin.StorageEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Reads commands from the log of a stopped replica, or from a bucket. The log is not modified.
 *
 * @hidden
 */
public final class OfflineCommandReader {
  /**
   * A summary of the log that was read.
   *
   * @param firstIndex the first command in the whole log; 0 if it has none
   * @param lastIndex the last command in the whole log; 0 if it has none
   * @param matches the number of commands in the requested range
   * @param damage descriptions of the parts that could not be read
   */
  public record Summary(long firstIndex, long lastIndex, long matches, List<String> damage) {}

  private final long from;
  private final long to;
  private final Consumer<LoggedCommand> commands;
  private long firstIndex;
  private long lastIndex;
  private long matches;

  private OfflineCommandReader(long from, long to, Consumer<LoggedCommand> commands) {
    this.from = from;
    this.to = to;
    this.commands = commands;
  }

  /**
   * Reads the commands with indexes {@code from} to {@code to}, inclusive, from a data directory.
   * The last ones may not be committed. This call blocks.
   *
   * @throws StartException if the directory is in use, or holds no replica
   */
  public static Summary inDirectory(
      Path directory, long from, long to, Consumer<LoggedCommand> commands) {
    StorageEngine storage = ConfigReader.defaultStorage();
    OfflineCommandReader reader = new OfflineCommandReader(from, to, commands);
    return reader.summary(storage.readLog(directory, reader::accept));
  }

  /**
   * Reads the commands with indexes {@code from} to {@code to}, inclusive, from the bucket of a
   * group. This call blocks.
   *
   * @throws ConfigurationException if the backend keeps its log in data directories
   * @throws StartException if the bucket cannot be reached
   */
  public static Summary inBucket(
      Path config, long from, long to, Consumer<LoggedCommand> commands) {
    QuorateConfig group = ConfigReader.readAnyNode(config, Map.of());
    OfflineCommandReader reader = new OfflineCommandReader(from, to, commands);
    return reader.summary(
        QuorateStorage.requireSharedLog(group).read(group.group(), reader::accept));
  }

  /**
   * Looks for a command in the group's bucket if it has one, or else in its data directories on
   * this machine. After a backend switch, it looks in both. This call blocks.
   *
   * @param problems receives the reason for each log that cannot be read
   * @return the command at this index from each log that contains it
   */
  public static List<LoggedCommand> find(Path config, long index, Consumer<String> problems) {
    QuorateConfig group = ConfigReader.readAnyNode(config, Map.of());
    List<LoggedCommand> found = new ArrayList<>();
    List<Runnable> reads = new ArrayList<>();
    boolean shared = QuorateStorage.hasSharedLog(group);
    if (shared) {
      reads.add(() -> inBucket(config, index, index, found::add).damage().forEach(problems));
    }
    if (!shared || QuorateStorage.lastLocalSwitch(group).isPresent()) {
      for (Path directory : listDirectories(group, problems)) {
        reads.add(
            () -> inDirectory(directory, index, index, found::add).damage().forEach(problems));
      }
    }
    for (Runnable read : reads) {
      try {
        read.run();
      } catch (StartException e) {
        problems.accept(String.valueOf(e.getMessage()));
      }
    }
    return found;
  }

  /**
   * Lists the group's data directories on disk, because the configuration may omit members that
   * joined later.
   */
  static List<Path> listDirectories(QuorateConfig group, Consumer<String> problems) {
    Path parent = group.dataDirectory().getParent();
    if (parent == null || !Files.isDirectory(parent)) {
      return List.of();
    }
    try (Stream<Path> children = Files.list(parent)) {
      return children.filter(Files::isDirectory).sorted().toList();
    } catch (IOException e) {
      problems.accept("cannot list " + parent + ": " + e);
      return List.of();
    }
  }

  private void accept(Entry entry) {
    if (entry.count() == 0) {
      return;
    }
    firstIndex = firstIndex == 0 ? entry.firstIndex() : firstIndex;
    lastIndex = entry.lastIndex();
    if (entry.lastIndex() < from || entry.firstIndex() > to) {
      return;
    }
    for (LoggedCommand command : LoggedCommand.allIn(entry)) {
      if (command.index() >= from && command.index() <= to) {
        matches++;
        commands.accept(command);
      }
    }
  }

  private Summary summary(List<String> damage) {
    return new Summary(firstIndex, lastIndex, matches, damage);
  }
}
