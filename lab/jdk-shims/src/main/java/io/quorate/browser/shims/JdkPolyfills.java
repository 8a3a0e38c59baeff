// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

import java.time.Duration;
import java.util.AbstractMap;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** JDK methods that TeaVM lacks. {@link PolyfillPlugin} redirects calls to this class. */
public final class JdkPolyfills {
  private JdkPolyfills() {}

  /** Implements {@code Collections.unmodifiableSortedMap}. */
  public static <K, V> SortedMap<K, V> unmodifiableSortedMap(SortedMap<K, V> map) {
    return new UnmodifiableSortedMap<>(map);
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

  private static final class UnmodifiableSortedMap<K, V> extends AbstractMap<K, V>
      implements SortedMap<K, V> {
    private final SortedMap<K, V> map;

    UnmodifiableSortedMap(SortedMap<K, V> map) {
      this.map = map;
    }

    @Override
    public Set<Map.Entry<K, V>> entrySet() {
      return Collections.unmodifiableMap(map).entrySet();
    }

    @Override
    public @Nullable V get(@Nullable Object key) {
      return map.get(key);
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
      return map.containsKey(key);
    }

    @Override
    public @Nullable Comparator<? super K> comparator() {
      return map.comparator();
    }

    @Override
    public SortedMap<K, V> subMap(K from, K to) {
      return new UnmodifiableSortedMap<>(map.subMap(from, to));
    }

    @Override
    public SortedMap<K, V> headMap(K to) {
      return new UnmodifiableSortedMap<>(map.headMap(to));
    }

    @Override
    public SortedMap<K, V> tailMap(K from) {
      return new UnmodifiableSortedMap<>(map.tailMap(from));
    }

    @Override
    public K firstKey() {
      return map.firstKey();
    }

    @Override
    public K lastKey() {
      return map.lastKey();
    }
  }
}
