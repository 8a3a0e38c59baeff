// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.storage;

import io.quorate.node.config.ConfigSection;
import io.quorate.s3.aws.BucketAccess;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The location of a group's objects. */
public sealed interface StorePlace {

  /** A local directory. */
  record Folder(Path path) implements StorePlace {}

  /**
   * A bucket.
   *
   * @param probe whether to verify the store's guarantees before a group is created in it
   */
  record Bucket(BucketAccess access, boolean probe) implements StorePlace {
    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]");

    /** Placeholder credentials for servers that do not verify signatures. */
    private static final BucketAccess.Keys ANY_KEYS = new BucketAccess.Keys("quorate", "quorate");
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
   * Reads the settings that locate the store. Settings for the other type of store are allowed too,
   * so that switching is a one-line change.
   */
  static StorePlace read(ConfigSection section) {
    ConfigSection everywhere = section.clusterWide();
    Kind kind = everywhere.choice("store", Kind.BUCKET);
    String bucket = everywhere.text("bucket", "");
    String folder = everywhere.text("folder", "");
    BucketAccess access = access(section, bucket);
    boolean probe = section.flag("probe", true);
    if (kind == Kind.FOLDER) {
      if (folder.isBlank()) {
        section.problem("folder", "is required when store = folder");
      }
      return new Folder(everywhere.path("folder", folder));
    }
    if (!isBucket(bucket)) {
      section.problem(
          "bucket",
          "must be a valid bucket name (3 to 63 characters from a-z, 0-9, '.', '-'), was \""
              + bucket
              + "\"");
    }
    return new Bucket(access, probe);
  }

  /** Reads the connection settings for a bucket. */
  static BucketAccess access(ConfigSection section, String bucket) {
    Optional<String> region = section.optionalText("region");
    @Nullable URI endpoint = endpoint(section);
    boolean pathStyle = section.flag("path-style", endpoint != null);
    Credentials credentials = section.choice("credentials", Credentials.CHAIN);
    boolean checksums = section.flag("checksums", true);
    boolean quotedEtags = section.flag("quoted-etags", false);
    return new BucketAccess(
        bucket,
        region.orElse(null),
        endpoint,
        pathStyle,
        credentials == Credentials.NONE ? Bucket.ANY_KEYS : null,
        checksums,
        quotedEtags);
  }

  /** Returns true if {@code name} is a valid bucket name. */
  static boolean isBucket(String name) {
    return Bucket.NAME.matcher(name).matches();
  }

  private static @Nullable URI endpoint(ConfigSection section) {
    String text = section.optionalText("endpoint").orElse("");
    if (text.isEmpty()) {
      return null;
    }
    @Nullable URI endpoint = null;
    try {
      endpoint = URI.create(text);
    } catch (IllegalArgumentException e) {
      // Reported below, like any other invalid address.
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
