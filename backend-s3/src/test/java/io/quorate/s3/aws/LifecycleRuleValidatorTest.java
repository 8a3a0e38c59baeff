// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.aws;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.storage.S3ObjectStoreFactory;
import io.quorate.s3.storage.S3SharedLog;
import io.quorate.s3.storage.StoreLocation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
final class LifecycleRuleValidatorTest {
  private static final GroupId GROUP = GroupId.of("orders");
  private static final ObjectKeys KEYS = new ObjectKeys("prod", GROUP);
  private static final String ENABLED = "<Status>Enabled</Status>";
  private static final String EXPIRE_VERSIONS =
      "<NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays>"
          + "</NoncurrentVersionExpiration>";
  private static final String EXPIRE_MARKERS =
      "<Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>";

  /** Checks a bucket with the given versioning status and rule, each of which may be empty. */
  private static List<String> warnings(String versioning, String rule) throws IOException {
    return warnings(server(versioning, rule));
  }

  private static ScriptedServer server(String versioning, String rule) throws IOException {
    return new ScriptedServer(exchange -> {
      int status = 200;
      String xml;
      String query = Objects.requireNonNullElse(exchange.getRequestURI().getQuery(), "");
      if (!exchange.getRequestMethod().equals("GET")) {
        exchange.getResponseHeaders().add("ETag", "\"1\"");
        exchange.sendResponseHeaders(200, -1);
        return;
      } else if (query.contains("list-type")) {
        xml = "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>";
      } else if (query.isEmpty()) {
        status = 404;
        xml = "<Error><Code>NoSuchKey</Code></Error>";
      } else if (query.startsWith("versioning")) {
        xml = "<VersioningConfiguration>" + versioning + "</VersioningConfiguration>";
      } else if (rule.isEmpty()) {
        status = 404;
        xml = "<Error><Code>NoSuchLifecycleConfiguration</Code></Error>";
      } else {
        xml = "<LifecycleConfiguration><Rule>" + rule + "</Rule></LifecycleConfiguration>";
      }
      byte[] body = xml.getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    });
  }

  private static List<String> warnings(ScriptedServer server) {
    try (server) {
      return server.store().lifecycleWarnings("prod/probe/");
    }
  }

  private static Optional<String> refusal(ScriptedServer server) {
    try (server) {
      return server.store().lifecycleRefusal(KEYS);
    }
  }

  private static String expiring(String prefix) {
    return ENABLED + "<Prefix>" + prefix + "</Prefix><Expiration><Days>30</Days></Expiration>";
  }

  @Test
  void refusesToCreateAGroupWhoseLogWouldExpire() throws IOException {
    assertThat(refusal(server("", expiring(KEYS.log())))).isPresent();
    try (ScriptedServer server = server("", expiring(""))) {
      var location = new StoreLocation.Bucket(server.bucketConfig(), true, ProcessResources.SHARED);
      var storage = new S3ObjectStoreFactory(location, "prod");
      RemoteLogManager log =
          new S3SharedLog(location, "prod", 1 << 16, storage).remoteLog(GROUP).orElseThrow();
      assertThatThrownBy(() -> storage.open(GROUP, NodeId.of("n1")))
          .hasMessageContaining("expires current objects in the whole bucket");
      assertThatThrownBy(log::checkVacant).hasMessageContaining("expires current objects");
    }
  }

  @Test
  void harmlessOrUnreadableRulesRefuseNothing() throws IOException {
    assertThat(refusal(server("", ""))).isEmpty();
    assertThat(refusal(server("", expiring("logs/")))).isEmpty();
    assertThat(refusal(server("", expiring(KEYS.probes())))).isEmpty();
    assertThat(refusal(server(ENABLED, ENABLED + EXPIRE_VERSIONS + EXPIRE_MARKERS))).isEmpty();
    assertThat(refusal(ScriptedServer.failing(403, "AccessDenied", Map.of()))).isEmpty();
  }

  @Test
  void unversionedBucketNeedsNoRules() throws IOException {
    assertThat(warnings("", "")).isEmpty();
    assertThat(warnings(ScriptedServer.failing(501, "NotImplemented", Map.of()))).isEmpty();
  }

  @Test
  void versionedBucketNeedsBothActions() throws IOException {
    String scope = ENABLED + "<Filter><Prefix>prod/</Prefix></Filter>";

    assertThat(warnings(ENABLED, ""))
        .singleElement()
        .asString()
        .endsWith("with NoncurrentVersionExpiration and ExpiredObjectDeleteMarker");
    assertThat(warnings(ENABLED, scope + EXPIRE_VERSIONS))
        .singleElement()
        .asString()
        .endsWith("with ExpiredObjectDeleteMarker");
    assertThat(warnings(ENABLED, scope + EXPIRE_VERSIONS + EXPIRE_MARKERS)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "<Status>Disabled</Status><Filter/>",
        ENABLED + "<Prefix>logs/</Prefix>",
        ENABLED + "<Filter><Prefix>logs/</Prefix></Filter>",
        ENABLED + "<Filter><Tag><Key>a</Key><Value>b</Value></Tag></Filter>",
        ENABLED + "<Filter><And><Prefix/><Tag><Key>a</Key><Value>b</Value></Tag></And></Filter>",
      })
  void ignoresRulesThatDoNotApply(String scope) throws IOException {
    assertThat(warnings(ENABLED, scope + EXPIRE_VERSIONS))
        .singleElement()
        .asString()
        .contains("NoncurrentVersionExpiration");
  }

  @Test
  void warnsIfCurrentObjectsExpire() throws IOException {
    assertThat(warnings("", ENABLED + "<Filter/><Expiration><Days>30</Days></Expiration>"))
        .singleElement()
        .asString()
        .startsWith("a lifecycle rule expires current objects");
  }

  @Test
  void reportsMissingPermission() throws IOException {
    assertThat(warnings(ScriptedServer.failing(403, "AccessDenied", Map.of())))
        .singleElement()
        .asString()
        .contains("HTTP 403", "s3:GetBucketVersioning");
  }

  @Test
  void warnsAboutRuleBelowThePrefix() throws IOException {
    String expiry = "<Expiration><Days>30</Days></Expiration>";
    assertThat(warnings("", ENABLED + "<Prefix>prod/probe/log/</Prefix>" + expiry))
        .singleElement()
        .asString()
        .contains("under 'prod/probe/log/'");
    assertThat(warnings("", ENABLED + "<Prefix>prod/other/</Prefix>" + expiry)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"GLACIER, 1", "DEEP_ARCHIVE, 1", "GLACIER_IR, 0", "STANDARD_IA, 0"})
  void warnsAboutArchiveTransitions(String storageClass, int count) throws IOException {
    String transition =
        "<Transition><StorageClass>" + storageClass + "</StorageClass></Transition>";
    assertThat(warnings("", ENABLED + "<Filter/>" + transition)).hasSize(count);
  }
}
