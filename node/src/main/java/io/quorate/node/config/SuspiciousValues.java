// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import java.io.File;
import org.jspecify.annotations.Nullable;

/**
 * Finds text values that are valid, but would select another directory, store or group than their
 * author meant. They are refused rather than corrected, because existing data may be stored there.
 *
 * @hidden
 */
public final class SuspiciousValues {
  /** The origin of the values that a backend switch has stored. They cannot be corrected. */
  public static final String STORED_ORIGIN = "the backend switch";

  private SuspiciousValues() {}

  /** Returns the problem with the value at an existing path, as it follows the key, or null. */
  public static @Nullable String findProblem(Config config, String path) {
    ConfigValue value = config.getValue(path);
    if (value.origin().description().equals(STORED_ORIGIN)) {
      return null;
    }
    String text = String.valueOf(value.unwrapped());
    if (value.valueType() == ConfigValueType.NUMBER && !config.getString(path).equals(text)) {
      return "would be read as the number %s. Write \"%s\", or \"%s\" if a group already uses it"
          .formatted(text, config.getString(path), text);
    }
    if (text.isBlank()) {
      return "is empty. Set a value, or remove the key";
    }
    boolean padded = isSpace(text.charAt(0)) || isSpace(text.charAt(text.length() - 1));
    return padded && !new File(text).exists()
        ? "starts or ends with a space, which would become part of the value. Remove the space"
        : null;
  }

  private static boolean isSpace(char letter) {
    return Character.isWhitespace(letter) || Character.isSpaceChar(letter);
  }
}
