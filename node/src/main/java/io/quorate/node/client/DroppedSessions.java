// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.client;

import io.quorate.core.runtime.ProcessResource;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.core.runtime.ThreadPools;
import java.lang.ref.PhantomReference;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.LoggerFactory;

/**
 * Closes unreachable sessions. Unlike that of a {@link java.lang.ref.Cleaner}, its thread can be
 * stopped.
 */
final class DroppedSessions {
  static final ProcessResource<DroppedSessions> RESOURCE =
      new ProcessResource<>(DroppedSessions::new, sessions -> sessions.thread.interrupt());

  private final ReferenceQueue<Object> unreachable = new ReferenceQueue<>();
  private final Map<Reference<?>, Runnable> closers = new ConcurrentHashMap<>();
  private final Thread thread;

  private DroppedSessions(ProcessResources owner) {
    thread = ThreadPools.sharedFactory(owner, "quorate-dropped-sessions").newThread(this::run);
    thread.start();
  }

  void register(Object handle, Runnable closer) {
    try {
      closers.put(new PhantomReference<>(handle, unreachable), closer);
    } finally {
      Reference.reachabilityFence(handle);
    }
  }

  private void run() {
    while (true) {
      try {
        Objects.requireNonNull(closers.remove(unreachable.remove())).run();
      } catch (InterruptedException e) {
        return;
      } catch (RuntimeException | Error e) {
        LoggerFactory.getLogger(DroppedSessions.class).warn("cannot close a dropped session", e);
      }
    }
  }
}
