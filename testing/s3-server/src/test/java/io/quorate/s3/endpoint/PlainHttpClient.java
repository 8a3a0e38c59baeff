// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A test client that uses plain HTTP instead of the AWS SDK. */
record PlainHttpClient(S3Endpoint endpoint, HttpClient http) {

  static PlainHttpClient of(S3Endpoint endpoint) {
    return new PlainHttpClient(endpoint, HttpClient.newHttpClient());
  }

  /** Sends a request. {@code headers} alternates between names and values. */
  HttpResponse<String> send(String method, String path, String body, String... headers)
      throws IOException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(endpoint.uri() + path))
            .method(method, HttpRequest.BodyPublishers.ofString(body));
    if (headers.length > 0) {
      request.headers(headers);
    }
    try {
      return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    }
  }

  /** Returns the text of all XML elements with the given name, in order. */
  static List<String> elementTexts(String document, String element) {
    List<String> texts = new ArrayList<>();
    Matcher found = Pattern.compile("<" + element + ">([^<]*)</" + element + ">").matcher(document);
    while (found.find()) {
      texts.add(found.group(1));
    }
    return texts;
  }
}
