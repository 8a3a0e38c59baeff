// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.world;

import io.quorate.api.GroupId;
import io.quorate.core.port.Backend;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.s3.S3Config;
import io.quorate.s3.backend.S3Backend;
import io.quorate.s3.backup.S3RemoteLogManager;
import io.quorate.sim.cluster.RemoteLogPlugin;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.objectstore.BucketInvariant;
import io.quorate.sim.world.SimRandom;
import java.util.List;
import java.util.function.LongConsumer;

/** Registers the S3 backend with the simulator, which discovers this plugin on the class path. */
public final class S3SimPlugin implements RemoteLogPlugin {
  /** The size of a snapshot part. It is small so that a snapshot consists of several objects. */
  private static final int PART_BYTES = 2_000;

  @Override
  public SimBackend backend() {
    return S3SimBackends.randomized();
  }

  @Override
  public Backend backendAt(String prefix, SimRandom random) {
    return new S3Backend(S3ConfigGenerator.generate(random).with(prefix));
  }

  @Override
  public Backend defaultBackendAt(String prefix) {
    return new S3Backend(S3Config.defaults().with(prefix));
  }

  @Override
  public RemoteLogManager remoteLog(
      String prefix, GroupId group, BlockingContext context, SimRandom random) {
    return new S3RemoteLogManager(new SimStoreProvider(context), prefix, group, PART_BYTES, random);
  }

  @Override
  public RemoteLogManager defaultRemoteLog(
      String prefix, GroupId group, BlockingContext context, SimRandom random) {
    int partBytes = S3Config.defaults().snapshots().partBytes();
    return new S3RemoteLogManager(new SimStoreProvider(context), prefix, group, partBytes, random);
  }

  @Override
  public BucketInvariant invariant(List<String> prefixes, LongConsumer onRetire) {
    return new MultiLogBucketInvariant(prefixes, onRetire);
  }
}
