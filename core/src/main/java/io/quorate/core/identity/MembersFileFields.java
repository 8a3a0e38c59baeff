// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.identity;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.Checksums;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The lines of a members file. Each has a key and any number of words. */
record MembersFileFields(Map<String, String> lines) {

  /** Parses a file, or throws {@link IllegalArgumentException} if it is damaged. */
  static MembersFileFields parse(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    Map<String, String> lines = new TreeMap<>();
    for (String line : text.lines().toList()) {
      int equals = line.indexOf('=');
      if (equals > 0) {
        lines.put(line.substring(0, equals), line.substring(equals + 1));
      }
    }
    int end = text.lastIndexOf("checksum=");
    if (end < 0 || !Checksums.crc32cHex(text.substring(0, end)).equals(lines.get("checksum"))) {
      throw new IllegalArgumentException("the file is damaged (checksum mismatch)");
    }
    return new MembersFileFields(lines);
  }

  boolean has(String key) {
    return lines.containsKey(key);
  }

  String text(String key) {
    return lines.getOrDefault(key, "");
  }

  List<String> words(String key) {
    return Stream.of(text(key).split(" ")).filter(word -> !word.isEmpty()).toList();
  }

  /** Returns a word of a line, or "0" if there is none. */
  String word(String key, int index) {
    List<String> words = words(key);
    return index < words.size() ? words.get(index) : "0";
  }

  long number(String key, int index) {
    return Long.parseLong(word(key, index));
  }

  long id(String key, int index) {
    return HexFormat.fromHexDigitsToLong(word(key, index));
  }

  List<Long> ids(String key) {
    return words(key).stream().map(HexFormat::fromHexDigitsToLong).toList();
  }

  /** Returns the members that have a line with the given prefix. */
  List<NodeId> names(String prefix) {
    return lines.keySet().stream()
        .filter(key -> key.startsWith(prefix))
        .map(key -> NodeId.of(key.substring(prefix.length())))
        .toList();
  }

  /** Returns a configuration that is encoded as one word. */
  Configuration configuration(String key, int index) {
    return index < words(key).size()
        ? Configuration.decode(HexFormat.of().parseHex(word(key, index)))
        : Configuration.UNKNOWN;
  }

  GroupHistory history() {
    return new GroupHistory(
        new GroupIdentity(id("id", 0)), ids("ancestors").stream().map(GroupIdentity::new).toList());
  }

  Starts starts() {
    return new Starts(number("first", 0), ids("starts"));
  }

  AddressBook addresses() {
    return new AddressBook(addresses("listed"), addresses("retired"), addresses("former"));
  }

  private List<AddressBook.Address> addresses(String key) {
    return words(key).stream().map(AddressBook.Address::parse).toList();
  }
}
