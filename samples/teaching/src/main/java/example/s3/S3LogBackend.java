// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package example.s3;

import com.google.inject.Guice;
import com.google.inject.Module;
import example.host.Server;
import example.host.Server.Storage;
import example.host.WireFormat;
import io.quorate.core.port.Backend;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.Seat;
import io.quorate.node.config.ConfigSection;
import io.quorate.node.plugin.BackendPlugin;
import io.quorate.node.plugin.ObjectStorage;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimPlugin;
import io.quorate.sim.oracle.Traits;
import java.util.List;
import java.util.ServiceLoader;

/**
 * Registers {@link S3Log} with Quorate and its simulator. It is not for production.
 *
 * @param prefix the start of every key
 */
public record S3LogBackend(String prefix) implements Backend, BackendPlugin, SimPlugin {
  /** Called by {@link ServiceLoader}. */
  public S3LogBackend() {
    this("");
  }

  @Override
  public String name() {
    return "teaching-s3";
  }

  @Override
  public Needs needs() {
    return new Needs(true, 0, 0, Long.MAX_VALUE, false);
  }

  @Override
  public ReplicaCore core(Seat seat) {
    String keys = prefix + "teaching/" + seat.group().value() + "/";
    return new Server(seat, Storage.BUCKET, (host, log) -> new S3Log(host, log, keys));
  }

  @Override
  public MessageCodec codec() {
    return new WireFormat(List.of());
  }

  /** Borrows the object store of the production backend, with its settings in {@code s3}. */
  @Override
  public Module configure(ConfigSection section) {
    ConfigSection settings = section.parent().section("s3");
    Module production =
        ServiceLoader.load(BackendPlugin.class).stream()
            .map(ServiceLoader.Provider::get)
            .filter(plugin -> plugin.name().equals("s3"))
            .findFirst()
            .orElseThrow(() -> new IllegalArgumentException(name() + " needs quorate-backend-s3"))
            .configure(settings);
    String start = settings.clusterWide().text("prefix", "");
    return binder -> {
      binder.bind(Backend.class).toInstance(new S3LogBackend(start.isEmpty() ? "" : start + "/"));
      binder
          .bind(ObjectStorage.class)
          .toInstance(Guice.createInjector(production).getInstance(ObjectStorage.class));
    };
  }

  @Override
  public SimBackend backend() {
    return new SimBackend(name(), random -> this, Traits.SHARED_STORE_WITH_BARRIER, List::of);
  }
}
