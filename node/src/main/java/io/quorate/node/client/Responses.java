// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.client;

import io.quorate.node.plugin.Network.RemoteReplica;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** The outcome of a request to several replicas. Each has either a result or a failure. */
public record Responses<K, T>(NavigableMap<K, T> results, NavigableMap<K, Throwable> failures) {

  /**
   * Sends a request to all targets in parallel, and waits for the responses. If the thread is
   * interrupted, the outstanding requests fail, and the thread keeps its interrupt status.
   */
  public static <K extends Comparable<K>, T> Responses<K, T> await(
      Collection<K> targets, Duration timeout, Function<K, CompletableFuture<T>> request) {
    NavigableMap<K, CompletableFuture<T>> calls = new TreeMap<>();
    targets.forEach(target -> calls.computeIfAbsent(target, request));
    long startNanos = System.nanoTime();
    var responses = new Responses<K, T>(new TreeMap<>(), new TreeMap<>());
    calls.forEach((target, call) -> {
      long leftMillis = timeout.minusNanos(System.nanoTime() - startNanos).toMillis();
      try {
        responses.results.put(target, call.get(leftMillis, TimeUnit.MILLISECONDS));
      } catch (ExecutionException e) {
        responses.failures.put(target, Waits.cause(e));
      } catch (TimeoutException e) {
        responses.failures.put(
            target, new IOException("no response within " + timeout.toSeconds() + " s", e));
      } catch (InterruptedException e) {
        responses.failures.put(target, Waits.interrupted());
      }
    });
    return responses;
  }

  /** Like {@link #await}, on connections that are opened for this request only. */
  public static <K extends Comparable<K>, T> Responses<K, T> connectAndAwait(
      Collection<K> targets,
      Function<K, RemoteReplica> connect,
      Duration timeout,
      Function<RemoteReplica, CompletableFuture<T>> request) {
    Map<K, RemoteReplica> opened = new TreeMap<>();
    try {
      return await(
          targets, timeout, target -> request.apply(opened.computeIfAbsent(target, connect)));
    } finally {
      opened.values().forEach(RemoteReplica::close);
    }
  }
}
