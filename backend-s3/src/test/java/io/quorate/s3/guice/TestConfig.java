// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.guice;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.config.ConfigDocument;
import io.quorate.s3.S3Config;

/** Creates configurations from settings as a user writes them. */
public final class TestConfig {
  private TestConfig() {}

  /** Returns the defaults with the given settings. */
  public static S3Config of(String settings) {
    var document = ConfigDocument.parse("quorate.s3 { bucket = orders\n" + settings + "}");
    S3Config config = S3Plugin.read(document.section("quorate").section("s3")).config();
    document.refuseUnknownKeys("quorate");
    assertThat(document.problems()).isEmpty();
    return config;
  }
}
