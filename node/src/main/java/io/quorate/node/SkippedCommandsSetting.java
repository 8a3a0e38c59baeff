// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.parser.ConfigDocumentFactory;
import io.quorate.core.apply.CommandId;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.settings.ConfigSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The setting {@code quorate.state-machine.skip} in a configuration file.
 *
 * @hidden
 */
public final class SkippedCommandsSetting {
  private static final String KEY = ConfigSource.ROOT + ".state-machine.skip";

  private final Path file;
  private final Config settings;
  private final List<CommandId> ids;

  private SkippedCommandsSetting(Path file) {
    this.file = file;
    this.settings = ConfigSource.read(file, Map.of());
    this.ids = new ConfigReader(settings).readAnyNode().replica().stateMachine().skipped();
  }

  /**
   * Reads the setting.
   *
   * @throws ConfigurationException if the file is not a valid configuration
   */
  public static SkippedCommandsSetting read(Path file) {
    return new SkippedCommandsSetting(file);
  }

  /** Returns true if the skip list contains the command id. */
  public boolean contains(CommandId id) {
    return ids.contains(id);
  }

  /** Returns the HOCON line for the skip list with the given id added. */
  public String lineWith(CommandId id) {
    return KEY + " = " + valueWith(id);
  }

  /**
   * Adds an id to the file, and keeps its other settings, comments and permissions. The file is
   * replaced atomically, after the new content has been read back and verified.
   *
   * @throws IOException if the file cannot be changed
   */
  public void add(CommandId id) throws IOException {
    Path target = file.toRealPath();
    if (!Files.isRegularFile(target) || !Files.isWritable(target)) {
      throw new IOException("the file is read-only or is not a regular file");
    }
    // Create the temporary file in the same directory, so that relative includes resolve and the
    // move is atomic.
    Path draft =
        target.resolveSibling(target.getFileName() + ".tmp-" + ProcessHandle.current().pid());
    try {
      String text =
          ConfigDocumentFactory.parseString(Files.readString(target))
              .withValueText(KEY, valueWith(id))
              .render();
      Files.copy(target, draft, StandardCopyOption.COPY_ATTRIBUTES);
      Files.writeString(draft, text, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.SYNC);
      verify(draft, id);
      Files.move(draft, target, StandardCopyOption.ATOMIC_MOVE);
    } catch (ConfigException | ConfigurationException e) {
      throw new IOException("the file uses syntax that cannot be edited automatically", e);
    } finally {
      Files.deleteIfExists(draft);
    }
  }

  private void verify(Path draft, CommandId id) throws IOException {
    SkippedCommandsSetting written = new SkippedCommandsSetting(draft);
    if (!written.ids.equals(with(id))) {
      throw new IOException("an include, a system property or the environment overrides " + KEY);
    }
    if (!written.otherSettings().equals(otherSettings())) {
      throw new IOException("the edit would change other settings");
    }
  }

  private Map<String, Object> otherSettings() {
    return settings.withoutPath(KEY).entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, entry -> entry.getValue().unwrapped()));
  }

  private List<CommandId> with(CommandId id) {
    return Stream.concat(ids.stream(), Stream.of(id)).distinct().toList();
  }

  private String valueWith(CommandId id) {
    return with(id).stream()
        .map(each -> "\"" + each + "\"")
        .collect(Collectors.joining(", ", "[", "]"));
  }
}
