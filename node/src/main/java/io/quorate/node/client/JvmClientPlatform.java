// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.client;

import io.quorate.api.Receipt;
import io.quorate.api.Session;
import io.quorate.core.client.ClientPlatform;
import io.quorate.core.runtime.ProcessResources;
import java.lang.ref.Reference;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** The platform of real clients, which uses the garbage collector to find dropped sessions. */
public final class JvmClientPlatform implements ClientPlatform {
  private static final long CLOSE_TIMEOUT_MILLIS = 1_000;

  private final ProcessResources resources;

  public JvmClientPlatform(ProcessResources resources) {
    this.resources = resources;
  }

  @Override
  public Session track(Session session, Runnable onUnreachable) {
    Session handle = new Handle(session);
    resources.get(DroppedSessions.RESOURCE).register(handle, onUnreachable);
    return handle;
  }

  @Override
  public void awaitBriefly(List<CompletableFuture<?>> calls) {
    try {
      CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
          .get(CLOSE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      // The group is unavailable, so the sessions are left to expire.
    }
  }

  /** The fences prevent the session from being closed while it is accepting its last command. */
  private record Handle(Session session) implements Session {

    @Override
    public long id() {
      return session.id();
    }

    @Override
    public CompletableFuture<Receipt> submit(byte[] command) {
      try {
        return session.submit(command);
      } finally {
        Reference.reachabilityFence(this);
      }
    }

    @Override
    public CompletableFuture<Receipt> submit(byte[] command, Duration timeout) {
      try {
        return session.submit(command, timeout);
      } finally {
        Reference.reachabilityFence(this);
      }
    }

    @Override
    public List<CompletableFuture<Receipt>> submitAll(List<byte[]> commands) {
      try {
        return session.submitAll(commands);
      } finally {
        Reference.reachabilityFence(this);
      }
    }

    @Override
    public CompletableFuture<Receipt> submitRepeatable(byte[] command, Consumer<byte[]> keep) {
      try {
        return session.submitRepeatable(command, keep);
      } finally {
        Reference.reachabilityFence(this);
      }
    }

    @Override
    public void close() {
      try {
        session.close();
      } finally {
        Reference.reachabilityFence(this);
      }
    }
  }
}
