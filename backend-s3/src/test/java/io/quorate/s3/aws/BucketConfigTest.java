// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.aws;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BucketConfigTest {
  @ParameterizedTest
  @CsvSource({
    "http://Store.Example.:9000/, http://store.example:9000",
    "https://store.example:443/Path/, https://store.example/Path",
    "http://store.example:443, http://store.example:443",
    "http://[0:0::1]:80, http://[::1]",
  })
  void locationHasOneSpelling(String endpoint, String spelling) {
    var config = new BucketConfig("orders", null, URI.create(endpoint), true, null, true, false);

    assertThat(config.location()).isEqualTo("orders at " + spelling);
  }
}
