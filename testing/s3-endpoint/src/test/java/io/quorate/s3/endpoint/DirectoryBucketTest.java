// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DirectoryBucketTest extends ServerTestBase {
  /** The rules are optional, because S3 tools and older replicas break them. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void rulesApplyOnlyIfEnabled(boolean enabled) throws IOException {
    var options = enabled ? S3Endpoint.Options.DIRECTORY_BUCKETS : S3Endpoint.Options.DEFAULT;
    start(options);
    send("PUT", "/orders/log/1", "same");
    send("PUT", "/orders/log/2", "same");

    String listing = send("GET", "/orders?list-type=2&prefix=log/", "").body();
    assertThat(elementTexts(listing, "Key")).hasSize(2).startsWith(enabled ? "log/2" : "log/1");
    assertThat(elementTexts(listing, "ETag").stream().distinct()).hasSize(enabled ? 2 : 1);
    for (String query :
        List.of(
            "list-type=2&prefix=log",
            "list-type=2&delimiter=-",
            "list-type=2&start-after=log/1",
            "prefix=log/",
            "versions")) {
      assertThat(send("GET", "/orders?" + query, "").statusCode())
          .as(query)
          .isEqualTo(enabled ? 400 : 200);
    }
  }
}
