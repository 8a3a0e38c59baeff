// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.group.BackendSpec;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests values that are refused today, but that an earlier backend switch may have stored. */
final class StoredSettingsTest {
  @ParameterizedTest
  @CsvSource({"endpoint, ''", "prefix, ''", "region, ''", "folder, 'bucket '"})
  void storedValueOpensButNewOneIsRefused(String key, String value) {
    ConfigBuilder file =
        QuorateConfig.builder().set("group", "orders").set("backend", "raft").member("n1", "a:1");
    var stored = new BackendSpec("s3", "bucket = \"orders\"\n%s = \"%s\"\n".formatted(key, value));

    assertThat(BackendSpecs.overlay(file.node("n1"), stored).backend()).isEqualTo("s3");

    file.set("s3.bucket", "orders").set("s3." + key, value);
    assertThatThrownBy(() -> BackendSwitchOptions.to("s3", file))
        .hasMessageContaining("quorate.s3." + key);
    assertThatThrownBy(() -> file.set("backend", "s3").node("n1"))
        .hasMessageContaining("quorate.s3." + key);
  }
}
