// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.support;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ArgumentEncodingTest {
  private static void check(String key, Charset typedIn, Charset locale) {
    ArgumentEncoding.check(
        List.of("put", new String(key.getBytes(typedIn), locale), ""),
        locale,
        ("java\0Main\0put\0" + key + "\0\0").getBytes(typedIn));
  }

  @Test
  void acceptsWhatWasTyped() {
    check("東京", UTF_8, UTF_8);
    check("Köln", ISO_8859_1, ISO_8859_1);
    check("K\uFFFDln", UTF_8, UTF_8);
  }

  @Test
  void rejectsUndecodableBytes() {
    assertThatThrownBy(() -> check("東京", UTF_8, US_ASCII))
        .hasMessageStartingWith("argument 2 is not valid US-ASCII");
    assertThatThrownBy(() -> check("Köln", ISO_8859_1, UTF_8))
        .hasMessageStartingWith("argument 2 is not valid UTF-8");
  }

  @Test
  void rejectsReplacementCharacterIfTheBytesAreUnknown() {
    assertThatThrownBy(() -> ArgumentEncoding.check(List.of("\uFFFD"), UTF_8, new byte[0]))
        .isInstanceOf(CommandException.class);
  }
}
