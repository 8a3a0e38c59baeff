// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.guice;

import io.quorate.node.config.ConfigSection;
import io.quorate.node.plugin.BackupPlugin;
import io.quorate.node.plugin.StartException;
import io.quorate.s3.aws.AwsObjectStore;
import io.quorate.s3.aws.BucketAccess;
import io.quorate.s3.backup.BucketBackups;
import io.quorate.s3.storage.StorePlace;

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
    if (!StorePlace.isBucket(bucket)) {
      throw new IllegalArgumentException(
          "\"" + bucket + "\" is not a valid bucket name; use the form s3://bucket/prefix");
    }
    BucketAccess access = StorePlace.access(section, bucket);
    return () -> {
      try {
        return new BucketBackups(AwsObjectStore.open(access), "s3://" + address, prefix);
      } catch (IllegalArgumentException e) {
        throw new StartException(String.valueOf(e.getMessage()), e);
      }
    };
  }
}
