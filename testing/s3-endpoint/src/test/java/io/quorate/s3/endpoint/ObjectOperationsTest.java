// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import static io.quorate.sim.contract.Await.call;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.folder.DirectoryObjectStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests object metadata, listing order and persistence. */
final class ObjectOperationsTest extends ServerTestBase {
  private static final String ONE = "\"c4ca4238a0b923820dcc509a6f75849b\"";

  private static String header(HttpResponse<String> response, String name) {
    return response.headers().firstValue(name).orElse("");
  }

  @Test
  void headersSurviveRestart() throws IOException {
    String modified;
    startOnDisk();
    send(
        "PUT",
        "/b/a",
        "1",
        "Content-Type",
        "text/plain",
        "Content-Encoding",
        "aws-chunked,gzip",
        "Cache-Control",
        "max-age=5",
        "x-amz-meta-colour",
        "red");
    modified = header(send("HEAD", "/b/a", ""), "Last-Modified");
    assertThat(modified).matches("..., \\d+ ... \\d{4} \\d\\d:\\d\\d:\\d\\d GMT");
    startOnDisk();
    HttpResponse<String> existing = send("GET", "/b/a", "");
    assertThat(existing.body()).isEqualTo("1");
    assertThat(header(existing, "Content-Type")).isEqualTo("text/plain");
    assertThat(header(existing, "Content-Encoding")).isEqualTo("gzip");
    assertThat(header(existing, "Cache-Control")).isEqualTo("max-age=5");
    assertThat(header(existing, "x-amz-meta-colour")).isEqualTo("red");
    assertThat(header(existing, "Last-Modified")).isEqualTo(modified);
    assertThat(header(existing, "ETag")).isEqualTo(ONE);
  }

  /**
   * The directory layout must stay compatible with {@code DirectoryObjectStore}, which an earlier
   * release of the server used to store its objects.
   */
  @Test
  void directorySurvivesUpgradeAndDowngrade() throws IOException {
    put("b/old", "1");
    startOnDisk();
    assertThat(elementTexts(send("GET", "/b", "").body(), "ETag")).containsExactly(ONE);
    assertThat(header(send("HEAD", "/b/old", ""), "Last-Modified")).isNotEmpty();
    send("PUT", "/b/new", "2", "Content-Type", "text/plain");
    send("PUT", "/b/replaced", "3", "Content-Type", "text/plain");
    stop();
    try (ObjectStore store = DirectoryObjectStore.open(directory)) {
      assertThat(call(store, new ObjectRequest.Get("b/new", null)))
          .isInstanceOfSatisfying(
              ObjectResult.Found.class,
              found -> assertThat(found.bytes()).asString().isEqualTo("2"));
    }
    put("b/replaced", "4");
    startOnDisk();
    HttpResponse<String> replaced = send("GET", "/b/replaced", "");
    assertThat(replaced.body()).isEqualTo("4");
    assertThat(header(replaced, "Content-Type")).isEqualTo("application/octet-stream");
  }

  private void put(String key, String text) throws IOException {
    try (ObjectStore store = DirectoryObjectStore.open(directory)) {
      assertThat(call(store, new ObjectRequest.Put(key, text.getBytes(StandardCharsets.US_ASCII))))
          .isInstanceOf(ObjectResult.Stored.class);
    }
  }

  @Test
  void directoryCannotBeServedTwice() throws IOException {
    startOnDisk();
    assertThatThrownBy(() -> S3Endpoint.start(S3Endpoint.Options.DEFAULT.withFolder(directory)))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(directory.getFileName().toString())
        .hasMessageContaining("already in use");
    assertThat(send("PUT", "/b/a", "1").statusCode()).isEqualTo(200);
    startOnDisk();
    assertThat(endpoint.objectKeys()).containsExactly("b/a");
  }

  /** Overwritten objects and rejected uploads must be removed from the disk. */
  @Test
  void leavesNoStaleFiles() throws IOException {
    startOnDisk();
    for (String type : List.of("text/plain", "text/html")) {
      send("PUT", "/b/a", "1", "Content-Type", type);
    }
    send("PUT", "/b/a", "1", "If-None-Match", "*");
    send("PUT", "/b/a", "1", "Content-MD5", "JfnnlDI7RTiF9RgfG2JNCg==");
    // Only the object, its metadata file and the lock file remain.
    assertThat(files()).hasSize(3);
    send("DELETE", "/b/a", "");
    assertThat(files()).hasSize(1);
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> paths = Files.walk(directory)) {
      return paths.filter(Files::isRegularFile).toList();
    }
  }

  @Test
  void failedWriteKeepsOldObject() throws IOException {
    startOnDisk();
    send("PUT", "/b/a", "1", "x-amz-meta-colour", "red");
    Files.move(directory.resolve("about"), directory.resolve("elsewhere"));
    assertThat(send("PUT", "/b/a", "2", "x-amz-meta-colour", "blue").statusCode()).isEqualTo(500);
    assertThat(send("PUT", "/b/new", "2", "x-amz-meta-colour", "blue").statusCode()).isEqualTo(500);
    HttpResponse<String> existing = send("GET", "/b/a", "");
    assertThat(existing.body()).isEqualTo("1");
    assertThat(header(existing, "x-amz-meta-colour")).isEqualTo("red");
    assertThat(endpoint.objectKeys()).containsExactly("b/a");
  }

  @Test
  void overwriteDoesNotAffectOpenRead() throws Exception {
    try (ContentStorage storage = DirectoryStorage.open(directory)) {
      ObjectIndex objects = new ObjectIndex(storage, false);
      ObjectWriter put = new ObjectWriter(objects);
      put.write("first");
      try (InputStream in = objects.withObject("b/a", object -> object.content().open(0, 5))) {
        put.write("other");
        assertThat(in.readAllBytes()).asString().isEqualTo("first");
      }
    }
  }

  private record ObjectWriter(ObjectIndex objects) {
    void write(String text) throws S3ErrorException {
      UploadedContent body =
          objects.receive(new ByteArrayInputStream(text.getBytes(StandardCharsets.US_ASCII)));
      var _ = objects.put("b/a", body, new TreeMap<>(), ObjectIndex.NONE);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"list-type=2&", ""})
  void paginatesKeysInUtf8Order(String version) throws IOException {
    // The last two keys sort differently in UTF-8 and in Java's UTF-16 order.
    List<String> keys =
        List.of("A", "a", "a b&<", "a-b", "a/b/c", "a/d", "a0", "\uff5e", "\ud83d\ude00");
    start(S3Endpoint.Options.DEFAULT);
    for (String key : keys.reversed()) {
      send("PUT", "/b/" + urlEncode(key), "1");
    }
    assertThat(listAllPages(version, "Key"))
        .isEqualTo(keys.stream().map(ObjectOperationsTest::urlEncode).toList());
    assertThat(listAllPages(version + "delimiter=/&", "Key|Prefix"))
        .containsExactly("A", "a", "a%20b%26%3C", "a-b", "a/", "a0", "%EF%BD%9E", "%F0%9F%98%80");
    assertThat(listAllPages(version + "delimiter=/&prefix=a/&", "Key|Prefix"))
        .containsExactly("a/b/", "a/d");
  }

  private static String urlEncode(String key) {
    return URLEncoder.encode(key, StandardCharsets.UTF_8).replace("+", "%20").replace("%2F", "/");
  }

  /** Lists the whole bucket with a page size of one. */
  private List<String> listAllPages(String query, String elements) throws IOException {
    List<String> found = new ArrayList<>();
    String next = "";
    for (int page = 0; page < 20; page++) {
      String document =
          send("GET", "/b?" + query + "encoding-type=url&max-keys=1" + next, "").body();
      String items = document.replaceFirst("^.*?(?=<Contents>|<CommonPrefixes>|$)", "");
      for (String element : elements.split("\\|")) {
        found.addAll(elementTexts(items, element));
      }
      if (!document.contains("<IsTruncated>true")) {
        return found;
      }
      next =
          query.startsWith("list-type=2")
              ? "&continuation-token=" + elementTexts(document, "NextContinuationToken").get(0)
              : "&marker=" + elementTexts(document, "NextMarker").get(0);
    }
    throw new AssertionError("pagination did not terminate: " + found);
  }

  @Test
  void copyKeepsOrReplacesHeaders() throws IOException {
    startOnDisk();
    send("PUT", "/b/a%2Bb", "1", "x-amz-meta-colour", "red");
    String source = "x-amz-copy-source";
    assertThat(send("PUT", "/c/copy", "", source, "/b/a%2Bb").body()).contains(ONE);
    HttpResponse<String> copy = send("GET", "/c/copy", "");
    assertThat(copy.body()).isEqualTo("1");
    assertThat(header(copy, "x-amz-meta-colour")).isEqualTo("red");
    send(
        "PUT",
        "/c/copy",
        "",
        source,
        "c/copy",
        "x-amz-metadata-directive",
        "REPLACE",
        "x-amz-meta-colour",
        "blue");
    copy = send("GET", "/c/copy", "");
    assertThat(copy.body()).isEqualTo("1");
    assertThat(header(copy, "x-amz-meta-colour")).isEqualTo("blue");
    assertThat(
            send("PUT", "/c/no", "", source, "c/copy", source + "-if-none-match", ONE).statusCode())
        .isEqualTo(412);
  }

  @Test
  void batchDeleteChecksEachCondition() throws IOException {
    startOnDisk();
    send("PUT", "/b/kept", "1");
    send("PUT", "/b/gone", "1");
    String response =
        send(
                "POST",
                "/b?delete",
                """
                <Delete><Quiet>true</Quiet>
                  <Object><Key>kept</Key><ETag>"00"</ETag></Object>
                  <Object><Key>gone</Key><ETag>%s</ETag></Object>
                </Delete>
                """
                    .formatted(ONE))
            .body();
    assertThat(response)
        .contains("<Error><Key>kept</Key><Code>PreconditionFailed</Code>")
        .doesNotContain("gone");
    assertThat(endpoint.objectKeys()).containsExactly("b/kept");
  }
}
