// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.aws;

import io.quorate.core.group.Addresses;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/**
 * The location of a bucket and the options for accessing it.
 *
 * @param bucket the bucket name
 * @param region the region, or null to take it from the environment or profile
 * @param endpoint the endpoint, or null for the region's AWS endpoint
 * @param pathStyle whether the bucket name goes in the path instead of the host name
 * @param keys the credentials, or null for the SDK's default chain (environment, profile, instance
 *     role)
 * @param checksums whether writes carry {@code x-amz-checksum-crc32c}, so that the store rejects
 *     data corrupted in transit; older servers do not accept this header
 * @param quotedEtags whether the ETag in {@code If-Match} is quoted; Amazon S3 accepts both forms,
 *     but Ceph's gateway only the unquoted one
 */
public record BucketConfig(
    String bucket,
    @Nullable String region,
    @Nullable URI endpoint,
    boolean pathStyle,
    @Nullable AccessKeys keys,
    boolean checksums,
    boolean quotedEtags) {

  /** An access key and its secret. */
  public record AccessKeys(String accessKeyId, String secret) {
    @Override
    public String toString() {
      return accessKeyId;
    }
  }

  /** Returns the settings for path-style access to a bucket at a custom endpoint. */
  public static BucketConfig forEndpoint(URI endpoint, String bucket) {
    return new BucketConfig(bucket, null, endpoint, true, null, true, false);
  }

  /** Returns a copy with the given credentials. Null selects the SDK's default chain. */
  public BucketConfig withKeys(@Nullable AccessKeys other) {
    return new BucketConfig(bucket, region, endpoint, pathStyle, other, checksums, quotedEtags);
  }

  /** Returns the bucket's name and location for use in messages. */
  public String location() {
    if (endpoint != null) {
      return bucket + " at " + normalize(endpoint);
    }
    return region == null ? bucket : bucket + " in " + region;
  }

  /** Locations are compared, so an endpoint must have one spelling. */
  private static String normalize(URI endpoint) {
    String defaultPort = endpoint.getScheme().equals("https") ? ":443" : ":80";
    String port = endpoint.getPort() < 0 ? defaultPort : ":" + endpoint.getPort();
    String address = Addresses.withoutFinalDot(Addresses.normalize(endpoint.getHost() + port));
    return endpoint.getScheme()
        + "://"
        + address.replaceFirst(defaultPort + "$", "")
        + endpoint.getRawPath().replaceFirst("/+$", "");
  }
}
