// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.config;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.QueryContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.samples.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.TreeMap;

/** A state machine that stores the settings of all services and publishes each change. */
public final class ConfigStore implements StateMachine {
  private final SettingsByService services = new SettingsByService();

  private static final class SettingsByService extends TreeMap<String, Settings> {
    private static final long serialVersionUID = 1;
  }

  @Override
  public byte[] apply(byte[] command, ApplyContext context) {
    SettingChange change = Json.read(command, SettingChange.class);
    services.put(change.service(), settings(change.service()).after(change, context.index()));
    context.publish(command);
    return new byte[0];
  }

  private Settings settings(String service) {
    Settings present = services.get(service);
    return present == null ? new Settings(0, new TreeMap<>()) : present;
  }

  /** Returns the settings of the named service, and the index at which they were read. */
  @Override
  public byte[] query(byte[] service, QueryContext context) {
    Settings present = settings(new String(service, StandardCharsets.UTF_8));
    return Json.write(new Settings(context.index(), present.values()));
  }

  @Override
  public SnapshotSource capture() {
    // A shallow copy is enough, because Settings instances are never modified.
    TreeMap<String, Settings> captured = new TreeMap<>(services);
    return out -> Json.writeTo(out, captured);
  }

  @Override
  public void restore(InputStream in, int version) throws IOException {
    services.clear();
    services.putAll(Json.readFrom(in, SettingsByService.class));
  }
}
