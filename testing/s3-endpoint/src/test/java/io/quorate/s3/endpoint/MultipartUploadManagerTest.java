// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests multipart uploads. */
final class MultipartUploadManagerTest extends ServerTestBase {
  private static final String LARGE = "0123456789abcdef".repeat(5 << 16);

  private String createUpload() throws IOException {
    String response = send("POST", "/b/a?uploads", "", "Content-Type", "text/plain").body();
    return "/b/a?uploadId=" + elementTexts(response, "UploadId").get(0);
  }

  private String part(String upload, int number, String text) throws IOException {
    return part(number, send("PUT", upload + "&partNumber=" + number, text));
  }

  private static String part(int number, HttpResponse<String> response) {
    return "<Part><PartNumber>%s</PartNumber><ETag>%s</ETag></Part>"
        .formatted(number, response.headers().firstValue("ETag").orElse("none"));
  }

  private HttpResponse<String> complete(String upload, String parts, String... headers)
      throws IOException {
    return send(
        "POST",
        upload,
        "<CompleteMultipartUpload>" + parts + "</CompleteMultipartUpload>",
        headers);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void completionConcatenatesParts(boolean onDisk) throws IOException {
    String etag;
    start(onDisk ? S3Endpoint.Options.DEFAULT.withFolder(directory) : S3Endpoint.Options.DEFAULT);
    String upload = createUpload();
    String last = part(upload, 7, "end");
    part(upload, 2, "replaced");
    String first = part(upload, 2, LARGE);
    assertThat(endpoint.objectKeys()).isEmpty();
    assertThat(elementTexts(send("GET", upload, "").body(), "Size"))
        .containsExactly("5242880", "3");
    assertThat(send("GET", "/b?uploads", "").body()).contains("<Key>a</Key>");

    HttpResponse<String> done = complete(upload, first + last);
    assertThat(done.statusCode()).isEqualTo(200);
    etag = elementTexts(done.body(), "ETag").get(0);
    assertThat(etag).matches("\"[0-9a-f]{32}-2\"");
    // A client that lost the response may retry the completion.
    assertThat(complete(upload, first + last).body()).isEqualTo(done.body());
    assertThat(send("GET", "/b?uploads", "").body()).doesNotContain("<Upload>");

    HttpResponse<String> tail = send("GET", "/b/a", "", "Range", "bytes=5242878-5242880");
    assertThat(tail.body()).isEqualTo("efe");
    assertThat(tail.headers().firstValue("Content-Type")).hasValue("text/plain");
    stop();
    if (onDisk) {
      startOnDisk();
      HttpResponse<String> existing = send("GET", "/b/a", "");
      assertThat(existing.body()).isEqualTo(LARGE + "end");
      assertThat(existing.headers().firstValue("ETag")).hasValue(etag);
      existing = send("GET", "/b/a?partNumber=2", "");
      assertThat(existing.body()).isEqualTo("end");
      assertThat(existing.headers().firstValue("x-amz-mp-parts-count")).hasValue("2");
      assertThat(send("GET", "/b/a?partNumber=3", "").body()).contains("InvalidPart");
    }
  }

  @Test
  void failedCompletionKeepsUploadOpen() throws IOException {
    startOnDisk();
    send("PUT", "/b/a", "old");
    String upload = createUpload();
    String small = part(upload, 1, "small");
    String next = part(upload, 2, "next");

    assertThat(complete(upload, small + next).body()).contains("EntityTooSmall");
    assertThat(complete(upload, next + small).body()).contains("InvalidPartOrder");
    assertThat(complete(upload, small.replace(">1<", ">3<")).body()).contains("InvalidPart");
    assertThat(complete(upload, "").body()).contains("MalformedXML");
    assertThat(complete(upload, small, "If-None-Match", "*").statusCode()).isEqualTo(412);
    assertThat(send("GET", "/b/a", "").body()).isEqualTo("old");

    assertThat(complete(upload, small).statusCode()).isEqualTo(200);
    assertThat(send("GET", "/b/a", "").body()).isEqualTo("small");
  }

  @Test
  void abortDeletesUpload() throws IOException {
    startOnDisk();
    String upload = createUpload();
    String part = part(upload, 1, "part");
    assertThat(send("DELETE", upload, "").statusCode()).isEqualTo(204);
    assertThat(complete(upload, part).body()).contains("NoSuchUpload");
    assertThat(send("PUT", upload + "&partNumber=2", "more").body()).contains("NoSuchUpload");
    assertThat(directory.resolve("received")).isEmptyDirectory();
  }

  @Test
  void aPartMayBeCopied() throws IOException {
    start(S3Endpoint.Options.DEFAULT);
    send("PUT", "/b/source", "0123456789");
    String upload = createUpload() + "&partNumber=1";
    String range = "x-amz-copy-source-range";
    String source = "x-amz-copy-source";
    assertThat(send("PUT", upload, "", source, "b/source", range, "bytes=5-10").body())
        .contains("InvalidRange");
    assertThat(send("PUT", upload, "", source, "b/source", range, "5-6").body())
        .contains("InvalidArgument");
    String copied = send("PUT", upload, "", source, "b/source", range, "bytes=3-5").body();
    String part =
        "<Part><PartNumber>1</PartNumber><ETag>%s</ETag></Part>"
            .formatted(elementTexts(copied, "ETag").get(0));
    assertThat(complete(upload.replace("&partNumber=1", ""), part).statusCode()).isEqualTo(200);
    assertThat(send("GET", "/b/a", "").body()).isEqualTo("345");
  }
}
