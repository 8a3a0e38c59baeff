// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.guice;

import io.quorate.node.config.ConfigSection;
import io.quorate.node.plugin.BackupPlugin;
import io.quorate.node.plugin.StartException;
import io.quorate.s3.aws.AwsObjectStore;
import io.quorate.s3.aws.BucketConfig;
import io.quorate.s3.backup.S3BackupStore;
import io.quorate.s3.storage.StoreLocation;

/**
 * Stores backups at {@code s3://bucket/prefix} for groups of any backend.
 *
 * @hidden
 */
public final class S3BackupPlugin implements BackupPlugin {
  @Override
  public String scheme() {
    return "s3";
  }

  @Override
  public Place configure(String address, ConfigSection section) {
    int slash = address.indexOf('/');
    String bucket = slash < 0 ? address : address.substring(0, slash);
    String prefix = slash < 0 ? "" : address.substring(slash + 1);
    if (!StoreLocation.isValidBucketName(bucket)) {
      throw new IllegalArgumentException(
          "\"" + bucket + "\" is not a valid bucket name; use the form s3://bucket/prefix");
    }
    BucketConfig bucketConfig = StoreLocation.access(section, bucket);
    return resources -> {
      try {
        return new S3BackupStore(
            AwsObjectStore.open(bucketConfig, resources), "s3://" + address, prefix);
      } catch (IllegalArgumentException e) {
        throw new StartException(String.valueOf(e.getMessage()), e);
      }
    };
  }
}
