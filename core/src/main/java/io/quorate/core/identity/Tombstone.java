// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.identity;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.quorate.core.group.GroupIdentity;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.SmallFile;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The record of the destroyed groups that have used a data directory. Without it, a member that was
 * down would take the next group of that name for a lost disk. The file has one hexadecimal id per
 * line.
 *
 * @param ids the ids of the destroyed groups, newest first
 */
public record Tombstone(List<Long> ids) {
  public static final Tombstone NONE = new Tombstone(List.of());

  /** The advice for a replica whose group was destroyed while it could not be reached. */
  public static final String ADVICE =
      "To delete this replica's files, stop it and run 'quorate admin destroy' with --node, or call"
          + " QuorateHost.destroy";

  private static final int IDS_MAX = 200;

  /** Reads the file, if there is one. */
  public static Tombstone read(@Nullable SmallFile file) {
    byte[] bytes = file == null ? null : file.read();
    try {
      return bytes == null
          ? NONE
          : new Tombstone(
              new String(bytes, UTF_8).lines().map(HexFormat::fromHexDigitsToLong).toList());
    } catch (IllegalArgumentException e) {
      throw new StorageFault(
          "the file 'destroyed' is damaged. Move the data directory aside" + Membership.SEE_DOCS,
          e);
    }
  }

  /** Adds a group. */
  public Tombstone with(GroupIdentity group) {
    return new Tombstone(
        Stream.concat(Stream.of(group.value()), ids.stream())
            .filter(id -> id != 0)
            .distinct()
            .limit(IDS_MAX)
            .toList());
  }

  public byte[] encode() {
    return ids.stream()
        .map(id -> HexFormat.of().toHexDigits(id) + "\n")
        .collect(joining())
        .getBytes(UTF_8);
  }

  public boolean contains(GroupIdentity group) {
    return ids.contains(group.value());
  }

  Tombstone without(GroupIdentity group) {
    return new Tombstone(ids.stream().filter(id -> id != group.value()).toList());
  }
}
