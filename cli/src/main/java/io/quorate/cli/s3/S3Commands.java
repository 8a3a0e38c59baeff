// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.s3;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.cli.support.ArgumentUtils;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.CommandGroup;
import io.quorate.cli.support.Json;
import io.quorate.cli.support.Subcommand;
import io.quorate.cli.support.Table;
import io.quorate.s3.aws.AwsObjectStore;
import io.quorate.s3.aws.BucketConfig;
import io.quorate.s3.endpoint.FaultConfig;
import io.quorate.s3.endpoint.LatencyModel;
import io.quorate.s3.endpoint.S3Endpoint;
import io.quorate.s3.probe.ProbeOptions;
import io.quorate.s3.probe.ProbeReport;
import io.quorate.s3.probe.StoreProbe;
import io.quorate.s3.probe.StoreRequirement;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorate s3}: runs a development S3 server, or checks whether a bucket is safe to use. */
@Command(
    name = "s3",
    description = "Runs an S3 server for development, or tests whether a bucket is safe to use.",
    subcommands = {S3Commands.Serve.class, S3Commands.Probe.class})
public final class S3Commands extends CommandGroup {

  @Command(
      name = "serve",
      description = "Runs a small S3 server on the loopback interface until SIGTERM or SIGINT.",
      footer = {
        "",
        "Creates buckets on demand and accepts any credentials. Works with aws, boto3, s3cmd and"
            + " rclone. Do not use it for production data.",
        "Each fault rate is a fraction of all requests, for example '--faults"
            + " errors=0.01,lost=0.01,late=0.01,seed=7'. The other fault types are"
            + " 'throttled', 'conflicts' and 'slow-lists'."
      })
  static final class Serve extends Subcommand {
    @Option(
        names = "--port",
        paramLabel = "<port>",
        defaultValue = "9000",
        description = "Port to listen on, or 0 for any free port (default: ${DEFAULT-VALUE}).")
    private int port;

    @Option(
        names = "--folder",
        paramLabel = "<dir>",
        description = "Directory that stores the objects (default: in memory).")
    private @Nullable Path directory;

    @Option(
        names = "--latency",
        paramLabel = "<profile>",
        defaultValue = "NONE",
        description =
            "Latency added to each request: none, standard or express (default: none). The"
                + " last two approximate S3 Standard and S3 Express One Zone; a real bucket may"
                + " be slower.")
    private LatencyModel latency;

    @Option(
        names = "--faults",
        paramLabel = "<name=share,...>",
        defaultValue = "",
        description = "Faults to inject, and their rates.")
    private String faults;

    @Option(
        names = "--directory-buckets",
        description = "Apply the rules of S3 Express One Zone to listings and ETags.")
    private boolean directoryBuckets;

    @Override
    public Integer call() throws InterruptedException {
      ArgumentUtils.checkPort(port);
      S3Endpoint endpoint = start();
      CountDownLatch ended = onShutdown(endpoint::close, "s3-stop");
      PrintWriter out = out();
      out.printf(
          Locale.ROOT,
          "ready: S3 at %s, objects %s, latency %s; any credentials are accepted%n",
          endpoint.uri(),
          directory == null ? "in memory" : "in " + directory,
          latency.name().toLowerCase(Locale.ROOT));
      out.printf(
          Locale.ROOT,
          "try: AWS_ACCESS_KEY_ID=any AWS_SECRET_ACCESS_KEY=any aws --endpoint-url %s s3 ls%n",
          endpoint.uri());
      ended.await();
      return 0;
    }

    private S3Endpoint start() {
      FaultConfig parsed = ArgumentUtils.parse("--faults: ", () -> FaultConfig.parse(faults));
      try {
        return S3Endpoint.start(
            new S3Endpoint.Options(
                port, directory, new TreeSet<>(), latency, parsed, directoryBuckets));
      } catch (IOException e) {
        throw CommandException.usageError(String.valueOf(e.getMessage()));
      }
    }
  }

  @Command(
      name = "probe",
      description = "Tests whether a bucket provides the guarantees that consensus requires.",
      footer = {
        "",
        "The tests include concurrent writes, and use temporary keys that are deleted afterwards."
            + " Sends about 10,000 requests within two minutes, or 1,500 with --quick. Uses the AWS"
            + " default credential chain: AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, a profile,"
            + " or a role.",
        "Exits with status 1 if the bucket fails the probe or is unreachable."
      })
  static final class Probe extends Subcommand {
    @Option(
        names = "--endpoint",
        paramLabel = "<url>",
        description = "URL of the S3 server (default: Amazon's regional endpoint).")
    private @Nullable String endpoint;

    @Option(
        names = "--bucket",
        required = true,
        paramLabel = "<name>",
        description = "Name of the bucket to test.")
    private String bucket;

    @Option(
        names = "--prefix",
        paramLabel = "<prefix>",
        description =
            "Prefix of the temporary keys (default: quorate-probe/). If given, only the"
                + " lifecycle rules that overlap it are checked.")
    private @Nullable String prefix;

    @Option(names = "--region", paramLabel = "<name>", description = "Region of the bucket.")
    private @Nullable String region;

    @Option(
        names = "--no-checksums",
        description = "Omit x-amz-checksum-crc32c, for servers that reject it.")
    private boolean noChecksums;

    @Option(
        names = "--quoted-etags",
        description = "Quote the ETag in If-Match, for servers that require it.")
    private boolean quotedEtags;

    @Option(
        names = "--quick",
        description = "Run only the quick checks that a node performs at startup.")
    private boolean quick;

    @Option(names = "--json", description = "Print one JSON object.")
    private boolean json;

    @Override
    public Integer call() {
      URI uri = endpoint == null ? null : parseEndpoint(endpoint);
      var access =
          new BucketConfig(
              bucket,
              region,
              uri,
              /* pathStyle= */ uri != null,
              /* keys= */ null,
              !noChecksums,
              quotedEtags);
      ProbeReport report;
      List<String> warnings;
      try (AwsObjectStore store = AwsObjectStore.open(access)) {
        report =
            StoreProbe.run(
                store,
                prefix == null ? "quorate-probe/" : prefix,
                quick ? ProbeOptions.QUICK : ProbeOptions.THOROUGH,
                this::printProgress);
        warnings =
            report.passed() ? store.lifecycleWarnings(prefix == null ? "" : prefix) : List.of();
      } catch (IllegalArgumentException e) {
        throw CommandException.usageError(String.valueOf(e.getMessage()));
      }
      PrintWriter out = out();
      Optional<String> refusal = report.rejectionReason(access.location());
      if (json) {
        out.println(toJson(report, refusal, warnings));
      } else {
        print(report, access, refusal, out);
        warnings.forEach(warning -> out.println("warning: " + warning));
      }
      return report.passed() ? 0 : 1;
    }

    /**
     * Prints the name of the requirement being tested as a progress indicator, because the
     * concurrency tests are slow.
     */
    private void printProgress(StoreRequirement requirement) {
      err()
          .printf(
              Locale.ROOT,
              "probing %d of %d: %s%n",
              requirement.ordinal() + 1,
              StoreRequirement.values().length,
              requirement.description());
    }

    private static URI parseEndpoint(String endpoint) {
      return ArgumentUtils.parseUrl(endpoint)
          .orElseThrow(() ->
              CommandException.usageError(
                  "--endpoint: \"%s\" is not a URL such as http://127.0.0.1:9000"
                      .formatted(endpoint)));
    }

    private static void print(
        ProbeReport report, BucketConfig access, Optional<String> refusal, PrintWriter out) {
      Table table = new Table("requirement", "verdict", "ms", "seen");
      for (ProbeReport.CheckResult line : report.results()) {
        table.add(
            line.requirement().description(),
            line.verdict().name().toLowerCase(Locale.ROOT),
            Long.toString(line.millis()),
            line.detail());
      }
      table.print(out);
      out.println();
      out.println(refusal.orElse(access.location() + " passed the probe"));
      if (!report.undeletedKeys().isEmpty()) {
        out.println(
            "could not delete these temporary keys: " + String.join(", ", report.undeletedKeys()));
      }
    }

    private static ObjectNode toJson(
        ProbeReport report, Optional<String> refusal, List<String> warnings) {
      ObjectNode object = Json.object();
      object.put("fit", report.passed());
      object.put("refusal", refusal.orElse(null));
      ArrayNode lines = object.putArray("requirements");
      for (ProbeReport.CheckResult line : report.results()) {
        lines
            .addObject()
            .put("requirement", line.requirement().name().toLowerCase(Locale.ROOT))
            .put("vital", line.requirement().mandatory())
            .put("verdict", line.verdict().name().toLowerCase(Locale.ROOT))
            .put("millis", line.millis())
            .put("detail", line.detail());
      }
      ArrayNode left = object.putArray("left_behind");
      report.undeletedKeys().forEach(left::add);
      warnings.forEach(object.putArray("warnings")::add);
      return object;
    }
  }
}
