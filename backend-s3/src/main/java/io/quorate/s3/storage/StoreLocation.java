// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.storage;

import io.quorate.node.config.ConfigSection;
import io.quorate.s3.aws.BucketConfig;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The location of a group's objects. */
public sealed interface StoreLocation {

  /** A local directory. */
  record Directory(Path path) implements StoreLocation {}

  /**
   * A bucket.
   *
   * @param probe whether to verify the store's guarantees before a group is created in it
   */
  record Bucket(BucketConfig access, boolean probe) implements StoreLocation {
    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]");

    /** Placeholder credentials for servers that do not verify signatures. */
    private static final BucketConfig.AccessKeys PLACEHOLDER_KEYS =
        new BucketConfig.AccessKeys("quorate", "quorate");
  }

  /** The type of store that holds the objects. */
  enum Kind {
    /** An S3-compatible bucket. */
    BUCKET,
    /** A local directory. */
    FOLDER
  }

  /** The source of the credentials that sign requests. */
  enum Credentials {
    /** The default AWS provider chain: environment, profile, instance role. */
    CHAIN,
    /** Placeholder credentials, for servers that do not verify them. */
    NONE
  }

  /**
   * Parses the settings that specify the bucket or directory. Both may be configured at once, so
   * that users can switch between them by changing only {@code store}.
   */
  static StoreLocation read(ConfigSection section) {
    ConfigSection clusterWide = section.clusterWide();
    Kind kind = clusterWide.choice("store", Kind.BUCKET);
    String bucket = clusterWide.text("bucket", "");
    String directory = clusterWide.text("folder", "");
    BucketConfig access = access(section, bucket);
    boolean probe = section.flag("probe", true);
    if (kind == Kind.FOLDER) {
      if (directory.isBlank()) {
        section.problem("folder", "is required when store = folder");
      }
      return new Directory(clusterWide.path("folder", directory));
    }
    if (!isValidBucketName(bucket)) {
      section.problem(
          "bucket",
          "must be a valid bucket name (3 to 63 characters from a-z, 0-9, '.', '-'), was \""
              + bucket
              + "\"");
    }
    return new Bucket(access, probe);
  }

  /** Reads the connection settings for a bucket. */
  static BucketConfig access(ConfigSection section, String bucket) {
    Optional<String> region = section.optionalText("region");
    @Nullable URI endpoint = readEndpoint(section);
    boolean pathStyle = section.flag("path-style", endpoint != null);
    Credentials credentials = section.choice("credentials", Credentials.CHAIN);
    boolean checksums = section.flag("checksums", true);
    boolean quotedEtags = section.flag("quoted-etags", false);
    return new BucketConfig(
        bucket,
        region.orElse(null),
        endpoint,
        pathStyle,
        credentials == Credentials.NONE ? Bucket.PLACEHOLDER_KEYS : null,
        checksums,
        quotedEtags);
  }

  /** Returns true if {@code name} is a valid bucket name. */
  static boolean isValidBucketName(String name) {
    return Bucket.NAME.matcher(name).matches();
  }

  private static @Nullable URI readEndpoint(ConfigSection section) {
    String text = section.optionalText("endpoint").orElse("");
    if (text.isEmpty()) {
      return null;
    }
    @Nullable URI endpoint = null;
    try {
      endpoint = URI.create(text);
    } catch (IllegalArgumentException e) {
      // Fall through to the invalid endpoint error below.
    }
    if (endpoint == null
        || endpoint.getHost() == null
        || !("http".equals(endpoint.getScheme()) || "https".equals(endpoint.getScheme()))) {
      section.problem(
          "endpoint", "must be an address such as http://127.0.0.1:9000, was \"" + text + "\"");
      return null;
    }
    return endpoint;
  }
}
