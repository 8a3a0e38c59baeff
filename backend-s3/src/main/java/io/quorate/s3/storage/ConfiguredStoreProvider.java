// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.storage;

import io.quorate.core.port.ObjectStore;
import io.quorate.node.backup.FileBackups;
import io.quorate.node.plugin.BackupStore;
import io.quorate.s3.aws.AwsObjectStore;
import io.quorate.s3.backup.S3BackupStore;
import io.quorate.s3.backup.S3RemoteLogManager;
import io.quorate.s3.folder.DirectoryObjectStore;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.probe.ProbeOptions;
import io.quorate.s3.probe.StoreProbe;
import java.io.IOException;
import java.util.Optional;

/**
 * Opens the configured store for a backend switch. The store's guarantees are not probed on each
 * open, because that would delay the clients that are waiting for the switch.
 */
record ConfiguredStoreProvider(StoreLocation location) implements S3RemoteLogManager.StoreProvider {

  @Override
  public ObjectStore open() throws IOException {
    try {
      return switch (location) {
        case StoreLocation.Directory directory -> DirectoryObjectStore.open(directory.path());
        case StoreLocation.Bucket bucket -> AwsObjectStore.open(bucket.access());
      };
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  @Override
  public BackupStore openBackups(String prefix) throws IOException {
    return switch (location) {
      case StoreLocation.Directory directory -> new FileBackups(directory.path().resolve(prefix));
      case StoreLocation.Bucket bucket ->
          new S3BackupStore(open(), "s3://" + bucket.access().bucket() + "/" + prefix, prefix);
    };
  }

  @Override
  public String name() {
    return switch (location) {
      case StoreLocation.Directory directory -> directory.path().toString();
      case StoreLocation.Bucket bucket -> bucket.access().location();
    };
  }

  @Override
  public void probe(ObjectStore store, ObjectKeys keys) throws IOException {
    if (location instanceof StoreLocation.Bucket bucket && bucket.probe()) {
      Optional<String> refusal =
          (store instanceof AwsObjectStore aws
                  ? aws.lifecycleRefusal(keys)
                  : Optional.<String>empty())
              .or(() ->
                  StoreProbe.run(store, keys.probes(), ProbeOptions.QUICK)
                      .rejectionReason("the bucket " + bucket.access().location()));
      if (refusal.isPresent()) {
        throw new IOException(refusal.get());
      }
    }
  }
}
