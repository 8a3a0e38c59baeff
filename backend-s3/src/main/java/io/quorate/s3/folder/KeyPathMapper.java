// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.folder;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Maps object keys to file names. Each slash-separated segment becomes one name. Lowercase letters,
 * digits, {@code -} and {@code _} are kept and all other bytes are percent-encoded, so keys stay
 * distinct on file systems that ignore case or forbid some characters. The last name ends in
 * {@value #SUFFIX}, so an object never collides with a directory.
 */
public final class KeyPathMapper {
  /** The file name suffix of objects. */
  public static final String SUFFIX = ".object";

  private static final int NAME_MAX = 255;

  private KeyPathMapper() {}

  /** Returns the directory names and the file name for a key. */
  public static List<String> toPathSegments(String key) {
    List<String> names = new ArrayList<>();
    for (String segment : key.split("/", -1)) {
      names.add(encode(segment));
    }
    names.add(names.removeLast() + SUFFIX);
    return names;
  }

  /** Returns true if all names are within the file name length limit. */
  public static boolean isWithinNameLimit(List<String> names) {
    return names.stream().allMatch(name -> name.length() <= NAME_MAX);
  }

  /** Returns the key that maps to the given names. */
  public static String toKey(List<String> names) {
    String path = String.join("/", names);
    return Stream.of(path.substring(0, path.length() - SUFFIX.length()).split("/", -1))
        .map(KeyPathMapper::decode)
        .collect(Collectors.joining("/"));
  }

  private static String decode(String name) {
    return name.equals("%") ? "" : URLDecoder.decode(name, StandardCharsets.UTF_8);
  }

  private static String encode(String part) {
    if (part.isEmpty()) {
      return "%";
    }
    StringBuilder name = new StringBuilder();
    for (byte b : part.getBytes(StandardCharsets.UTF_8)) {
      if (b >= 'a' && b <= 'z' || b >= '0' && b <= '9' || b == '-' || b == '_') {
        name.append((char) b);
      } else {
        name.append('%').append(HexFormat.of().toHexDigits(b));
      }
    }
    return name.toString();
  }
}
