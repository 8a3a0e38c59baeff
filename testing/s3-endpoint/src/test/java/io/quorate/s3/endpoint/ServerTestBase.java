// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import io.quorate.s3.aws.AwsObjectStore;
import io.quorate.sim.contract.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs one server at a time for a test, and calls it through plain HTTP or the AWS SDK. */
@Timeout(120)
abstract class ServerTestBase {
  @TempDir Path directory;
  S3Endpoint endpoint;
  private HttpClient http;
  private AwsObjectStore store;

  /** Starts a server, after stopping the previous one. */
  void start(S3Endpoint.Options options) throws IOException {
    stop();
    endpoint = S3Endpoint.start(options);
    http = HttpClient.newHttpClient();
  }

  void startOnDisk() throws IOException {
    start(S3Endpoint.Options.DEFAULT.withFolder(directory));
  }

  void startWithFaults(String faults) throws IOException {
    start(S3Endpoint.Options.DEFAULT.withFaults(FaultConfig.parse(faults)));
  }

  @AfterEach
  void stop() {
    if (store != null) {
      store.close();
      store = null;
    }
    if (endpoint != null) {
      endpoint.close();
      endpoint = null;
    }
  }

  /** Returns the SDK's view of the bucket {@code orders}. */
  AwsObjectStore store() {
    if (store == null) {
      store = AwsObjectStore.open(EmbeddedS3Harness.access(endpoint));
    }
    return store;
  }

  /** Sends a request. {@code headers} alternates between names and values. */
  HttpResponse<String> send(String method, String path, String body, String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(endpoint.uri() + path))
            .method(method, HttpRequest.BodyPublishers.ofString(body));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return Await.value(http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()));
  }

  /** Returns the text of all XML elements with the given name, in order. */
  static List<String> elementTexts(String document, String element) {
    Pattern pattern = Pattern.compile("<" + element + ">([^<]*)</" + element + ">");
    return pattern.matcher(document).results().map(found -> found.group(1)).toList();
  }
}
