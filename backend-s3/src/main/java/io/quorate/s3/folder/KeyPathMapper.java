// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.folder;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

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
  private static final String HEX = "0123456789abcdef";

  private KeyPathMapper() {}

  /** Returns the directory names and the file name for a key. */
  public static List<String> toPathSegments(String key) {
    List<String> names = toDirectorySegments(key);
    String last = key.substring(key.lastIndexOf('/') + 1);
    names.add(encode(last) + SUFFIX);
    return names;
  }

  /** Returns the directory names for a key or key prefix. */
  static List<String> toDirectorySegments(String key) {
    List<String> names = new ArrayList<>();
    int start = 0;
    for (int slash = key.indexOf('/'); slash >= 0; slash = key.indexOf('/', start)) {
      names.add(encode(key.substring(start, slash)));
      start = slash + 1;
    }
    return names;
  }

  /** Returns true if all names are within the file name length limit. */
  public static boolean isWithinNameLimit(List<String> names) {
    return names.stream().allMatch(name -> name.length() <= NAME_MAX);
  }

  /** Returns the key that maps to the given names. */
  public static String toKey(List<String> names) {
    StringBuilder key = new StringBuilder();
    for (String name : names.subList(0, names.size() - 1)) {
      key.append(decode(name)).append('/');
    }
    String last = names.get(names.size() - 1);
    return key.append(decode(last.substring(0, last.length() - SUFFIX.length()))).toString();
  }

  static String decode(String name) {
    if (name.equals("%")) {
      return "";
    }
    byte[] bytes = new byte[name.length()];
    int length = 0;
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      if (c == '%') {
        bytes[length++] = (byte) Integer.parseInt(name, i + 1, i + 3, 16);
        i += 2;
      } else {
        bytes[length++] = (byte) c;
      }
    }
    return new String(bytes, 0, length, StandardCharsets.UTF_8);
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
        name.append('%').append(HEX.charAt(b >> 4 & 15)).append(HEX.charAt(b & 15));
      }
    }
    return name.toString();
  }
}
