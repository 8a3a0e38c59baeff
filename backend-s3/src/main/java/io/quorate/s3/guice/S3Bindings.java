// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.guice;

import com.google.inject.AbstractModule;
import com.google.inject.Provides;
import com.google.inject.Singleton;
import io.quorate.core.port.Backend;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.node.plugin.ObjectStorage;
import io.quorate.node.plugin.RuntimeModule;
import io.quorate.node.plugin.SharedLog;
import io.quorate.s3.S3Config;
import io.quorate.s3.backend.S3Backend;
import io.quorate.s3.storage.S3ObjectStoreFactory;
import io.quorate.s3.storage.S3SharedLog;
import io.quorate.s3.storage.StoreLocation;

/** Binds the backend and the store that holds its objects. */
final class S3Bindings extends AbstractModule {
  private final S3Config config;
  private final StoreLocation location;

  S3Bindings(S3Config config, StoreLocation location) {
    this.config = config;
    this.location = location;
  }

  @Override
  protected void configure() {
    install(new RuntimeModule());
  }

  @Provides
  @Singleton
  Backend backend() {
    return new S3Backend(config);
  }

  @Provides
  @Singleton
  ObjectStorage objects(ProcessResources resources) {
    return new S3ObjectStoreFactory(location.ownedBy(resources), config.prefix());
  }

  @Provides
  @Singleton
  SharedLog log(ProcessResources resources, ObjectStorage objects) {
    return new S3SharedLog(
        location.ownedBy(resources), config.prefix(), config.snapshots().partBytes(), objects);
  }
}
