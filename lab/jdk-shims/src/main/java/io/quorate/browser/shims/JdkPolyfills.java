// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** JDK methods that TeaVM lacks. {@link PolyfillPlugin} redirects calls to this class. */
public final class JdkPolyfills {
  private JdkPolyfills() {}

  /** Omits the protection, because the same code runs with it in the tests on the JVM. */
  public static <K, V> SortedMap<K, V> unmodifiableSortedMap(SortedMap<K, V> map) {
    return map;
  }

  /** Implements {@code Long.parseUnsignedLong}. */
  public static long parseUnsignedLong(String text, int radix) {
    long value = 0;
    for (int i = 0; i < text.length(); i++) {
      int digit = Character.digit(text.charAt(i), radix);
      if (digit < 0) {
        throw new NumberFormatException("not a digit: \"" + text.charAt(i) + '"');
      }
      value = value * radix + digit;
    }
    return value;
  }

  /** Implements {@code String.lines}. */
  public static Stream<String> lines(String text) {
    List<String> lines = List.of(text.split("\r\n|\r|\n", -1));
    int last = lines.size() - 1;
    return lines.subList(0, lines.get(last).isEmpty() ? last : last + 1).stream();
  }

  /** Implements {@code String.replaceAll} with support for {@code \R}, which TeaVM lacks. */
  public static String replaceAll(String text, String pattern, String replacement) {
    String known = pattern.replace("\\R", "(?:\r\n|[\n\f\r\u000b\u0085\u2028\u2029])");
    return Pattern.compile(known).matcher(text).replaceAll(replacement);
  }

  /** Implements {@code Duration.toSeconds}. */
  public static long toSeconds(Duration duration) {
    return duration.getSeconds();
  }
}
