// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.storage;

import io.quorate.core.port.ObjectStore;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.node.backup.FileBackups;
import io.quorate.node.config.ConfigSection;
import io.quorate.node.plugin.BackupStore;
import io.quorate.s3.aws.AwsObjectStore;
import io.quorate.s3.aws.BucketConfig;
import io.quorate.s3.backup.S3BackupStore;
import io.quorate.s3.backup.S3RemoteLogManager;
import io.quorate.s3.folder.DirectoryObjectStore;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.probe.ProbeOptions;
import io.quorate.s3.probe.StoreProbe;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The location of a group's objects. Opening it does not probe the store's guarantees, because that
 * would delay the clients that are waiting for a backend switch.
 */
public sealed interface StoreLocation extends S3RemoteLogManager.StoreProvider {
  /** Returns a copy whose stores use the threads of the given owner. */
  StoreLocation ownedBy(ProcessResources owner);

  /** A local directory. */
  record Directory(Path path, ProcessResources resources) implements StoreLocation {
    @Override
    public Directory ownedBy(ProcessResources owner) {
      return new Directory(path, owner);
    }

    @Override
    public ObjectStore open() throws IOException {
      return DirectoryObjectStore.open(path, resources);
    }

    @Override
    public String name() {
      return path.toString();
    }

    @Override
    public BackupStore openBackups(String prefix) {
      return new FileBackups(path.resolve(prefix));
    }
  }

  /**
   * A bucket.
   *
   * @param probe whether to verify the store's guarantees before a group is created in it
   */
  record Bucket(BucketConfig access, boolean probe, ProcessResources resources)
      implements StoreLocation {
    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]");

    /** Placeholder credentials for servers that do not verify signatures. */
    private static final BucketConfig.AccessKeys PLACEHOLDER_KEYS =
        new BucketConfig.AccessKeys("quorate", "quorate");

    @Override
    public Bucket ownedBy(ProcessResources owner) {
      return new Bucket(access, probe, owner);
    }

    @Override
    public AwsObjectStore open() throws IOException {
      try {
        return AwsObjectStore.open(access, resources);
      } catch (IllegalArgumentException e) {
        throw new IOException(e.getMessage(), e);
      }
    }

    @Override
    public String name() {
      return access.location();
    }

    @Override
    public BackupStore openBackups(String prefix) throws IOException {
      return new S3BackupStore(open(), "s3://" + access.bucket() + "/" + prefix, prefix);
    }

    @Override
    public void verify(ObjectStore store, ObjectKeys keys) throws IOException {
      if (!probe) {
        return;
      }
      Optional<String> harmfulRule =
          store instanceof AwsObjectStore aws ? aws.lifecycleRefusal(keys) : Optional.empty();
      Optional<String> refusal =
          harmfulRule.or(() ->
              StoreProbe.run(store, keys.probes(), ProbeOptions.QUICK)
                  .rejectionReason("the bucket " + name()));
      if (refusal.isPresent()) {
        throw new IOException(refusal.get());
      }
    }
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
      return new Directory(clusterWide.path("folder", directory), ProcessResources.SHARED);
    }
    if (!isValidBucketName(bucket)) {
      section.problem(
          "bucket",
          "must be a valid bucket name (3 to 63 characters from a-z, 0-9, '.', '-'), was \""
              + bucket
              + "\"");
    }
    return new Bucket(access, probe, ProcessResources.SHARED);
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
