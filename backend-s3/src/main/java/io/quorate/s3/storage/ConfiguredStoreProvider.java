// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.storage;

import io.quorate.core.port.ObjectStore;
import io.quorate.s3.aws.AwsObjectStore;
import io.quorate.s3.backup.S3RemoteLogManager;
import io.quorate.s3.folder.DirectoryObjectStore;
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
  public String name() {
    return switch (location) {
      case StoreLocation.Directory directory -> directory.path().toString();
      case StoreLocation.Bucket bucket -> bucket.access().location();
    };
  }

  @Override
  public void probe(ObjectStore store, String scratch) throws IOException {
    if (location instanceof StoreLocation.Bucket bucket && bucket.probe()) {
      Optional<String> refusal =
          StoreProbe.run(store, scratch, ProbeOptions.QUICK)
              .rejectionReason("the bucket " + bucket.access().location());
      if (refusal.isPresent()) {
        throw new IOException(refusal.get());
      }
    }
  }
}
