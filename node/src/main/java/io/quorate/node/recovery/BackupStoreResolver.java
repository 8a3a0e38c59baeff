// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.recovery;

import io.quorate.node.backup.FileBackups;
import io.quorate.node.config.ConfigSection;
import io.quorate.node.config.UserPath;
import io.quorate.node.plugin.BackupPlugin;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;

/** Resolves backup addresses to backup stores. */
public final class BackupStoreResolver {
  private static final String SEPARATOR = "://";

  private BackupStoreResolver() {}

  /**
   * A backup address, split into location and name.
   *
   * @param location the directory, or the address without its last segment
   */
  public record BackupAddress(String location, String name) {
    /** Parses an address. */
    public static BackupAddress of(String address) {
      int separator = address.indexOf(SEPARATOR);
      if (separator < 0) {
        Path path = parsePath(address);
        Path name = path.getFileName();
        Path directory = path.getParent();
        if (name == null || name.toString().isEmpty()) {
          throw new IllegalArgumentException(
              "\"" + address + "\" has no file name. Use a path such as /backups/monday");
        }
        return new BackupAddress(directory == null ? "" : directory.toString(), name.toString());
      }
      String text = stripTrailingSlash(address);
      int slash = text.lastIndexOf('/');
      if (slash < separator + SEPARATOR.length()) {
        throw new IllegalArgumentException(
            address + " has no backup name. Append a name, as in " + text + "/monday");
      }
      return new BackupAddress(text.substring(0, slash), text.substring(slash + 1));
    }
  }

  private static String stripTrailingSlash(String address) {
    int end = address.length();
    while (end > 0 && address.charAt(end - 1) == '/') {
      end--;
    }
    return address.substring(0, end);
  }

  private static Path parsePath(String text) {
    try {
      return UserPath.of(text);
    } catch (InvalidPathException e) {
      throw new IllegalArgumentException(
          "\"" + text + "\" is not a valid file name: " + e.getReason(), e);
    }
  }

  /**
   * Reads the settings for a backup location without opening it.
   *
   * @param root the {@code quorate} section, which collects any configuration errors
   * @throws IllegalArgumentException if the scheme is unknown or the address is invalid
   */
  public static BackupPlugin.Place configure(String address, ConfigSection root) {
    int separator = address.indexOf(SEPARATOR);
    if (separator < 0) {
      Path directory = parsePath(address);
      return _ -> new FileBackups(directory);
    }
    String scheme = address.substring(0, separator);
    List<String> known = new ArrayList<>();
    for (BackupPlugin plugin :
        ServiceLoader.load(BackupPlugin.class, BackupStoreResolver.class.getClassLoader())) {
      if (plugin.scheme().equals(scheme)) {
        ConfigSection own = root.section("backup");
        return plugin.configure(
            stripTrailingSlash(address.substring(separator + SEPARATOR.length())),
            own.has(scheme) ? own.section(scheme) : root.section(scheme));
      }
      known.add(plugin.scheme() + SEPARATOR);
    }
    throw new IllegalArgumentException(
        address
            + " has an unsupported scheme. Use a path"
            + (known.isEmpty() ? "" : " or " + String.join(", ", known) + "…"));
  }

  /** Returns the schemes of the installed plugins. Each has a subsection in {@code backup}. */
  public static List<String> schemes() {
    List<String> schemes = new ArrayList<>();
    ServiceLoader.load(BackupPlugin.class, BackupStoreResolver.class.getClassLoader())
        .forEach(plugin -> schemes.add(plugin.scheme()));
    return schemes;
  }
}
