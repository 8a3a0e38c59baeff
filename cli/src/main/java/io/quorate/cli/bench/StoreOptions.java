// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.bench;

import io.quorate.bench.compare.CompareOptions.ObjectStoreOptions;
import io.quorate.bench.compare.PriceList;
import io.quorate.cli.support.ArgumentUtils;
import io.quorate.s3.endpoint.LatencyModel;
import java.net.URI;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The object store options of {@code compare}. */
final class StoreOptions {
  @Option(
      names = "--s3",
      defaultValue = "embedded",
      paramLabel = "URL",
      description =
          "S3 endpoint to use instead of the embedded server. Credentials come from the AWS SDK's"
              + " default chain. All objects written are deleted afterwards.")
  private String endpoint;

  @Option(
      names = "--s3-bucket",
      defaultValue = "compare",
      paramLabel = "NAME",
      description = "Name of an existing bucket at the --s3 endpoint (default: ${DEFAULT-VALUE}).")
  private String bucket;

  @Option(
      names = "--s3-latency",
      paramLabel = "MODEL",
      description =
          "Latency model of the embedded server: standard (default), express or none. A real bucket"
              + " may be slower.")
  private @Nullable String latency;

  @Option(
      names = "--price",
      paramLabel = "FILE",
      description =
          "JSON file with the prices for cost estimates (default: AWS list prices for the storage"
              + " class selected by --s3-latency).")
  private @Nullable Path priceFile;

  ObjectStoreOptions resolve(String defaultLatency) {
    boolean embedded = endpoint.equals("embedded");
    LatencyModel model =
        CompareOptionParser.parseEnum(
            "--s3-latency",
            Objects.requireNonNullElse(latency, embedded ? defaultLatency : "none"),
            LatencyModel.values());
    if (!embedded && model != LatencyModel.NONE) {
      throw new IllegalArgumentException(
          "--s3-latency applies only to the embedded server. Remove it, or remove --s3");
    }
    PriceList prices =
        priceFile != null
            ? PriceList.read(priceFile)
            : PriceList.builtIn(model == LatencyModel.EXPRESS ? "express" : "standard");
    return new ObjectStoreOptions(embedded ? null : uri(), bucket, model, prices);
  }

  private URI uri() {
    if (ArgumentUtils.parseUrl(endpoint).isEmpty()) {
      throw new IllegalArgumentException(
          "--s3 must be 'embedded' or a URL such as"
              + " https://s3.eu-central-1.amazonaws.com, was \""
              + endpoint
              + "\"");
    }
    return URI.create(endpoint);
  }
}
