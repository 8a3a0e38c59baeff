// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import java.io.IOException;
import org.junit.jupiter.api.AfterEach;

/** Runs one server at a time for a test. */
abstract class ServerTestBase {
  S3Endpoint endpoint;
  PlainHttpClient client;

  /** Starts a server, after stopping the previous one. */
  void start(S3Endpoint.Options options) throws IOException {
    stop();
    endpoint = S3Endpoint.start(options);
    client = PlainHttpClient.of(endpoint);
  }

  @AfterEach
  void stop() {
    if (endpoint != null) {
      endpoint.close();
      endpoint = null;
    }
  }
}
