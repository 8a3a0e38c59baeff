// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.storage;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.runtime.ReplicaContext;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.node.plugin.ObjectStorage;
import io.quorate.node.plugin.StartException;
import io.quorate.s3.aws.AwsObjectStore;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.probe.ProbeOptions;
import io.quorate.s3.probe.ValidatingObjectStore;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;

/** Opens the configured directory or bucket, and probes the bucket unless that is disabled. */
public record S3ObjectStoreFactory(StoreLocation location, String prefix) implements ObjectStorage {
  @Override
  public ObjectStore open(GroupId group, NodeId node) {
    try {
      return location instanceof StoreLocation.Bucket bucket
          ? open(bucket, group)
          : location.open();
    } catch (IOException e) {
      String message = String.valueOf(e.getMessage());
      // A bucket's region may come from instance metadata that is not available yet.
      throw location instanceof StoreLocation.Bucket
          ? StartException.retryable(message, e)
          : new StartException(message, e);
    }
  }

  private ObjectStore open(StoreLocation.Bucket bucket, GroupId group) throws IOException {
    AwsObjectStore store = bucket.open();
    String description = "the bucket " + bucket.name();
    ObjectKeys keys = new ObjectKeys(prefix, group);
    Logger log = ReplicaLogger.of(S3ObjectStoreFactory.class, ReplicaContext.current());
    store.checkLifecycleRules(keys.prefix(), warning -> log.warn("{}: {}", description, warning));
    if (!bucket.probe()) {
      return new OutageLoggingStore(store, description);
    }
    ValidatingObjectStore probing =
        new ValidatingObjectStore(
            store,
            description,
            keys.root(),
            keys.probes(),
            ProbeOptions.QUICK,
            () -> store.lifecycleRefusal(keys),
            store.blockingExecutor());
    Optional<String> refusal = probing.checkAtStartup();
    if (refusal.isPresent()) {
      store.close();
      throw probing.isUnsafe()
          ? new StartException(refusal.get())
          : StartException.retryable(refusal.get(), null);
    }
    return new OutageLoggingStore(probing, description);
  }
}
