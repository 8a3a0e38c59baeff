// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.storage;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.port.ObjectStore;
import io.quorate.node.plugin.ObjectStorage;
import io.quorate.node.plugin.StartException;
import io.quorate.s3.aws.AwsObjectStore;
import io.quorate.s3.folder.FolderStore;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.probe.ProbeOptions;
import io.quorate.s3.probe.TriedStore;
import java.io.IOException;
import java.util.Optional;

/** Opens the configured directory or bucket, and probes the bucket unless that is disabled. */
public final class S3ObjectStorage implements ObjectStorage {
  private final StorePlace location;
  private final String prefix;

  public S3ObjectStorage(StorePlace location, String prefix) {
    this.location = location;
    this.prefix = prefix;
  }

  @Override
  public ObjectStore open(GroupId group, NodeId node) {
    return switch (location) {
      case StorePlace.Folder folder -> open(folder);
      case StorePlace.Bucket bucket -> open(bucket, group);
    };
  }

  private static ObjectStore open(StorePlace.Folder folder) {
    try {
      return FolderStore.open(folder.path());
    } catch (IOException e) {
      throw new StartException(String.valueOf(e.getMessage()), e);
    }
  }

  private ObjectStore open(StorePlace.Bucket bucket, GroupId group) {
    AwsObjectStore store;
    try {
      store = AwsObjectStore.open(bucket.access());
    } catch (IllegalArgumentException e) {
      throw new StartException(String.valueOf(e.getMessage()), e);
    }
    String place = "the bucket " + bucket.access().place();
    if (!bucket.probe()) {
      return new OutageLog(store, place);
    }
    ObjectKeys keys = new ObjectKeys(prefix, group);
    TriedStore tried =
        new TriedStore(store, place, keys.root(), keys.probes(), ProbeOptions.QUICK, store.aside());
    Optional<String> refusal = tried.look();
    if (refusal.isPresent()) {
      store.close();
      throw new StartException(refusal.get());
    }
    return new OutageLog(tried, place);
  }
}
