// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.aws;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests credentials issued by a service, as in Kubernetes or after {@code aws sso login}. One mock
 * server acts as both the service and the bucket. The client runs in a child process with its own
 * environment.
 */
@Timeout(60)
@Tag("full")
final class CredentialsTest {
  private static final String ANSWER = "answer: ";
  private static final String FAR_FUTURE = "2099-01-01T00:00:00Z";
  private static final String SSO =
      """
      [profile dev]
      sso_session = corp
      sso_account_id = 1
      sso_role_name = quorate
      [sso-session corp]
      sso_region = eu-central-1
      sso_start_url = https://corp.invalid/start
      """;

  @TempDir Path home;
  private final Map<String, String> environment = new TreeMap<>();
  private HttpServer server;

  @BeforeEach
  void startServer() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 16);
    server.createContext("/", CredentialsTest::handleRequest);
    server.start();
    String url = "http://127.0.0.1:" + server.getAddress().getPort();
    environment.put("BUCKET_AT", url);
    environment.put("AWS_ENDPOINT_URL_STS", url);
    environment.put("AWS_ENDPOINT_URL_SSO", url);
    environment.put("AWS_REGION", "eu-central-1");
    environment.put("HOME", home.toString());
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  /**
   * Issues credentials for valid STS and SSO requests. For any other request, responds with the
   * access key and region that were used to sign it.
   */
  private static void handleRequest(HttpExchange exchange) throws IOException {
    String requestBody =
        new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    String path = exchange.getRequestURI().getPath();
    String response;
    if (requestBody.contains("Action=AssumeRoleWithWebIdentity")
        && requestBody.contains("token-of-the-pod")) {
      response = assumeRoleResponse("AssumeRoleWithWebIdentity", "POD");
    } else if (requestBody.contains("Action=AssumeRole&") && signer(exchange).startsWith("BASE/")) {
      response = assumeRoleResponse("AssumeRole", "ROLE");
    } else if (path.equals("/federation/credentials")
        && "token-of-sso".equals(exchange.getRequestHeaders().getFirst("x-amz-sso_bearer_token"))) {
      response =
          """
          {"roleCredentials": {"accessKeyId": "SSO", "secretAccessKey": "secret",
           "sessionToken": "session", "expiration": 4070908800000}}
          """;
    } else {
      response = signer(exchange);
      exchange.getResponseHeaders().set("ETag", "\"1\"");
    }
    byte[] body = response.getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(200, body.length);
    try (OutputStream out = exchange.getResponseBody()) {
      out.write(body);
    }
  }

  private static String signer(HttpExchange exchange) {
    String signature = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"));
    return signature.replaceAll(".*Credential=([^/]*)/[0-9]*/([^/]*)/.*", "$1/$2");
  }

  private static String assumeRoleResponse(String action, String key) {
    return """
    <%1$sResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><%1$sResult>
    <Credentials><AccessKeyId>%2$s</AccessKeyId><SecretAccessKey>secret</SecretAccessKey>
    <SessionToken>session</SessionToken><Expiration>%3$s</Expiration></Credentials>
    <AssumedRoleUser><Arn>arn:aws:sts::1:assumed-role/r/s</Arn><AssumedRoleId>i</AssumedRoleId>
    </AssumedRoleUser></%1$sResult></%1$sResponse>
    """
        .formatted(action, key, FAR_FUTURE);
  }

  @Test
  void usesKubernetesServiceAccountRole() throws Exception {
    environment.put("AWS_ROLE_ARN", "arn:aws:iam::1:role/quorate");
    environment.put(
        "AWS_WEB_IDENTITY_TOKEN_FILE",
        Files.writeString(home.resolve("token"), "token-of-the-pod").toString());
    assertThat(readAndReturnSigner()).isEqualTo("POD/eu-central-1");
  }

  @Test
  void assumesRoleFromProfile() throws Exception {
    configure(
        """
        [profile base]
        aws_access_key_id = BASE
        aws_secret_access_key = secret
        [profile dev]
        role_arn = arn:aws:iam::1:role/quorate
        source_profile = base
        """);
    assertThat(readAndReturnSigner()).isEqualTo("ROLE/eu-central-1");
  }

  @Test
  void usesSsoProfile() throws Exception {
    configure(SSO);
    byte[] name =
        MessageDigest.getInstance("SHA-1").digest("corp".getBytes(StandardCharsets.UTF_8));
    Path tokens = Files.createDirectories(home.resolve(".aws/sso/cache"));
    Files.writeString(
        tokens.resolve(HexFormat.of().formatHex(name) + ".json"),
        """
        {"accessToken": "token-of-sso", "expiresAt": "%s", "region": "eu-central-1",
         "startUrl": "https://corp.invalid/start"}
        """
            .formatted(FAR_FUTURE));
    assertThat(readAndReturnSigner()).isEqualTo("SSO/eu-central-1");
  }

  @Test
  void expiredSsoSessionIsReportedAsRetryable() throws Exception {
    configure(SSO);
    assertThat(readAndReturnSigner())
        .startsWith("Unclear[what=orders at http://127.0.0.1:")
        .contains("no credentials: The SSO session", "run aws sso login")
        .doesNotContain("CredentialsProvider");
  }

  @Test
  void reportsMissingProfile() throws Exception {
    configure("[profile other]\naws_access_key_id = a\n");
    assertThat(readAndReturnSigner())
        .endsWith("Profile file contained no credentials for profile 'dev']");
  }

  @Test
  void failsWhenNoCredentialsAreConfigured() throws Exception {
    assertThat(readAndReturnSigner()).startsWith("Refused").contains("set AWS_ACCESS_KEY_ID and");
  }

  @Test
  void errorNamesTheProxy() throws Exception {
    int port = FreePorts.nextPort();
    environment.put("http_proxy", "http://127.0.0.1:" + port);
    environment.put("AWS_ACCESS_KEY_ID", "KEY");
    environment.put("AWS_SECRET_ACCESS_KEY", "secret");
    assertThat(readAndReturnSigner())
        .contains(" (via proxy 127.0.0.1:%s from the environment;".formatted(port));

    environment.put("no_proxy", "127.0.0.1");
    assertThat(readAndReturnSigner()).isEqualTo("KEY/eu-central-1");
  }

  private void configure(String profiles) throws IOException {
    Files.writeString(Files.createDirectories(home.resolve(".aws")).resolve("config"), profiles);
    environment.put("AWS_PROFILE", "dev");
  }

  /**
   * Reads an object in a child process. Returns the access key and region that signed the request,
   * or the error message.
   */
  private String readAndReturnSigner() throws Exception {
    TestProcess.Builder child =
        TestProcess.java(ReadObjectMain.class)
            .jvmOptions("-Duser.home=" + home)
            .unset("AWS_.*KEY.*");
    environment.forEach(child::set);
    // The lines may include log output from the SDK.
    List<String> lines = child.mergeOutput().run().lines().toList();
    return lines.stream()
        .filter(line -> line.startsWith(ANSWER))
        .findFirst()
        .orElseThrow(() -> new AssertionError(String.join("\n", lines)))
        .substring(ANSWER.length());
  }

  /** Main class of the child process. */
  static final class ReadObjectMain {
    public static void main(String[] arguments) {
      URI url = URI.create(System.getenv("BUCKET_AT"));
      try (AwsObjectStore store = AwsObjectStore.open(BucketConfig.forEndpoint(url, "orders"))) {
        CompletableFuture<ObjectResult> response = new CompletableFuture<>();
        store.submit(
            new ObjectRequest.Get("key", null), TimeUnit.SECONDS.toNanos(30), response::complete);
        ObjectResult result = response.join();
        System.out.println(
            ANSWER
                + (result instanceof ObjectResult.Found found
                    ? new String(found.bytes(), StandardCharsets.UTF_8)
                    : result));
      }
    }
  }
}
