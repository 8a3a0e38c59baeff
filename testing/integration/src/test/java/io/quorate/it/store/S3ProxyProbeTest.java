// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.s3.aws.AwsObjectStore;
import io.quorate.s3.probe.ProbeOptions;
import io.quorate.s3.probe.ProbeReport;
import io.quorate.s3.probe.StoreProbe;
import io.quorate.s3.probe.StoreRequirement;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the object store compatibility check rejects S3Proxy, which handles sequential
 * requests correctly but loses concurrent writes. Run it with {@code external.sh s3proxy}.
 */
@Tag("external")
@Timeout(300)
final class S3ProxyProbeTest {
  @TempDir private Path tempDir;

  @ParameterizedTest
  @ValueSource(strings = {"transient", "filesystem"})
  void theProbeRefusesS3Proxy(String provider) throws IOException {
    try (S3Proxy proxy = S3Proxy.start(provider, tempDir);
        AwsObjectStore store = AwsObjectStore.open(proxy.bucket())) {
      ProbeReport report = StoreProbe.run(store, "probe/", ProbeOptions.THOROUGH);

      assertThat(report.failed()).as("%s", report).isTrue();
      assertThat(report.rejectionReason("S3Proxy").orElseThrow())
          .contains("is unsafe and could lose acknowledged commands")
          .contains(StoreRequirement.ATOMIC_REPLACE.description());
    }
  }
}
