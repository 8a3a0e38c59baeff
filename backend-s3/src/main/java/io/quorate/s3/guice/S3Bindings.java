// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.guice;

import com.google.inject.AbstractModule;
import com.google.inject.Provides;
import com.google.inject.Singleton;
import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.port.Backend;
import io.quorate.core.port.ObjectStore;
import io.quorate.node.plugin.ObjectStorage;
import io.quorate.node.plugin.SharedLog;
import io.quorate.node.plugin.StartException;
import io.quorate.s3.S3Config;
import io.quorate.s3.aws.AwsObjectStore;
import io.quorate.s3.backend.S3Backend;
import io.quorate.s3.folder.FolderStore;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.probe.ProbeOptions;
import io.quorate.s3.probe.TriedStore;
import java.io.IOException;
import java.util.Optional;

/** Binds the backend and the store that holds its objects. */
final class S3Bindings extends AbstractModule {
  private final S3Config config;
  private final StorePlace place;

  S3Bindings(S3Config config, StorePlace place) {
    this.config = config;
    this.place = place;
  }

  @Provides
  @Singleton
  Backend backend() {
    return new S3Backend(config);
  }

  @Provides
  @Singleton
  ObjectStorage objects() {
    return new Opening();
  }

  private final class Opening implements ObjectStorage {
    @Override
    public ObjectStore open(GroupId group, NodeId node) {
      return switch (place) {
        case StorePlace.Folder folder -> S3Bindings.open(folder);
        case StorePlace.Bucket bucket -> S3Bindings.this.open(bucket, group);
      };
    }
  }

  @Provides
  @Singleton
  SharedLog log() {
    return new StoredLog(place, config.prefix(), config.snapshots().partBytes(), new Opening());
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
    ObjectKeys keys = new ObjectKeys(config.prefix(), group);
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
