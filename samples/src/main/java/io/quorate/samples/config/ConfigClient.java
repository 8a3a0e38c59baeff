// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.config;

import io.quorate.api.ReadConsistency;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.error.EventsGone;
import io.quorate.api.watch.Event;
import io.quorate.api.watch.Watch;
import io.quorate.samples.json.Json;
import io.quorate.samples.run.Failures;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The client that services and operators use to read, change and watch settings. */
public final class ConfigClient {
  private final ReplicatedLog log;

  /** Creates a client. The log manages its session, and replaces it if it expires. */
  public ConfigClient(ReplicatedLog log) {
    this.log = log;
  }

  /** Changes a setting of a service. A null value removes the setting. */
  public void set(String service, String setting, @Nullable String value) {
    log.submit(Json.write(new SettingChange(service, setting, value))).join();
  }

  /** Returns the current settings of a service. */
  public Settings read(String service) {
    byte[] query = service.getBytes(StandardCharsets.UTF_8);
    return Json.read(log.read(query, ReadConsistency.LINEARIZABLE).join(), Settings.class);
  }

  /**
   * Calls the listener with the current settings, and again after each change, until the thread is
   * interrupted. A slow listener may miss intermediate values, but always receives the latest ones.
   */
  public void follow(String service, Consumer<Settings> listener) throws InterruptedException {
    while (true) {
      Settings settings = readWhenAvailable(service);
      try (Watch watch = log.watch(settings.index() + 1)) {
        listener.accept(settings);
        while (true) {
          Event event = watch.next();
          SettingChange change = Json.read(event.payload(), SettingChange.class);
          if (change.service().equals(service)) {
            settings = settings.after(change, event.index());
            listener.accept(settings);
          }
        }
      } catch (EventsGone tooSlow) {
        // Read the settings again to pick up the missed changes.
      }
    }
  }

  private Settings readWhenAvailable(String service) throws InterruptedException {
    while (true) {
      try {
        return read(service);
      } catch (CompletionException e) {
        if (!Failures.isTemporary(e)) {
          throw e;
        }
        Thread.sleep(100);
      }
    }
  }
}
