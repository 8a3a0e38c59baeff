// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An S3 server on the loopback interface. Conditional writes are atomic per key. When it is backed
 * by a directory, acknowledged writes survive a restart. Signatures are not checked.
 */
public final class S3Endpoint implements AutoCloseable {
  static {
    // Without TCP_NODELAY, each response waits 40 ms for the client's delayed ACK.
    if (System.getProperty("sun.net.httpserver.nodelay") == null) {
      System.setProperty("sun.net.httpserver.nodelay", "true");
    }
  }

  private static final byte[] IPV4 = {127, 0, 0, 1};
  private static final byte[] IPV6 = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1};
  private static final int THREADS = 128;
  private static final int QUEUE_MAX = 10_000;
  private static final int BACKLOG = 256;
  private static final int CLOSE_SECONDS = 10;

  private final List<HttpServer> servers;
  private final ThreadPoolExecutor workers;
  private final ScheduledThreadPoolExecutor delayedWrites;
  private final ContentStorage storage;
  private final RequestHandler handler;

  /**
   * Server options.
   *
   * @param port the loopback port, or 0 for any free port
   * @param directory the directory that holds the objects, or null to keep them only in memory
   * @param buckets the buckets that exist, or empty to accept any bucket name
   * @param directoryBuckets whether listings and ETags follow the rules of S3 Express
   */
  public record Options(
      int port,
      @Nullable Path directory,
      TreeSet<String> buckets,
      LatencyModel latency,
      FaultConfig faults,
      boolean directoryBuckets) {

    /** An in-memory server on any free port, without added latency or faults. */
    public static final Options DEFAULT =
        new Options(0, null, new TreeSet<>(), LatencyModel.NONE, FaultConfig.NONE, false);

    /** Like {@link #DEFAULT}, but with the stricter rules of directory buckets. */
    public static final Options DIRECTORY_BUCKETS =
        new Options(0, null, new TreeSet<>(), LatencyModel.NONE, FaultConfig.NONE, true);

    /** Returns a copy with the given port. */
    public Options withPort(int other) {
      return new Options(other, directory, buckets, latency, faults, directoryBuckets);
    }

    /** Returns a copy that stores objects in the given directory. */
    public Options withFolder(Path other) {
      return new Options(port, other, buckets, latency, faults, directoryBuckets);
    }

    /** Returns a copy that serves only the given bucket. */
    public Options withBucket(String bucket) {
      TreeSet<String> one = new TreeSet<>();
      one.add(bucket);
      return new Options(port, directory, one, latency, faults, directoryBuckets);
    }

    /** Returns a copy with the given latency model. */
    public Options withLatency(LatencyModel other) {
      return new Options(port, directory, buckets, other, faults, directoryBuckets);
    }

    /** Returns a copy with the given faults. */
    public Options withFaults(FaultConfig other) {
      return new Options(port, directory, buckets, latency, other, directoryBuckets);
    }
  }

  private S3Endpoint(List<HttpServer> servers, ContentStorage storage, Options options)
      throws IOException {
    this.servers = servers;
    this.storage = storage;
    workers =
        new ThreadPoolExecutor(
            THREADS,
            THREADS,
            10,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(QUEUE_MAX),
            Thread.ofPlatform().daemon().name("s3-endpoint-", 0).factory());
    workers.allowCoreThreadTimeOut(true);
    delayedWrites =
        new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().daemon().name("s3-endpoint-late").factory());
    handler = new RequestHandler(storage, options, delayedWrites);
    for (HttpServer server : servers) {
      server.setExecutor(workers);
      server.createContext("/", handler);
      server.start();
    }
  }

  /**
   * Starts a server, which is ready for requests when this method returns.
   *
   * @throws IOException if the port is in use or the directory cannot be used
   */
  public static S3Endpoint start(Options options) throws IOException {
    List<HttpServer> servers = listen(options.port());
    ContentStorage storage = null;
    S3Endpoint endpoint = null;
    try {
      Path directory = options.directory();
      storage = directory == null ? new MemoryStorage() : DirectoryStorage.open(directory);
      endpoint = new S3Endpoint(servers, storage, options);
      return endpoint;
    } finally {
      if (endpoint == null) {
        servers.forEach(server -> server.stop(0));
        if (storage != null) {
          storage.close();
        }
      }
    }
  }

  private static List<HttpServer> listen(int port) throws IOException {
    List<HttpServer> servers = new ArrayList<>();
    try {
      servers.add(
          HttpServer.create(new InetSocketAddress(InetAddress.getByAddress(IPV4), port), BACKLOG));
    } catch (IOException e) {
      throw new IOException(
          ("cannot listen on port %s (%s); stop the process that uses it, or choose "
                  + "another port")
              .formatted(port, e.getMessage()),
          e);
    }
    try {
      int same = servers.get(0).getAddress().getPort();
      servers.add(
          HttpServer.create(new InetSocketAddress(InetAddress.getByAddress(IPV6), same), BACKLOG));
    } catch (IOException e) {
      // Continue with IPv4 only. If IPv6 is unavailable, localhost resolves only to the IPv4
      // address.
    }
    return servers;
  }

  /** Returns the server's base URI. */
  public URI uri() {
    return URI.create("http://127.0.0.1:" + port());
  }

  /** Returns the port that the server listens on. */
  public int port() {
    return servers.get(0).getAddress().getPort();
  }

  /**
   * Returns counts of requests by method and status ({@code put.200}, {@code get.304}, …), faults
   * by name ({@code fault.lost}, …) and bytes transferred.
   */
  public SortedMap<String, Long> counters() {
    return handler.counters();
  }

  /** Sets the faults for subsequent requests, overriding the options. */
  public void setFaults(FaultConfig faults) {
    handler.setFaults(faults);
  }

  /** Returns the names of all current objects as {@code bucket/key}. */
  public List<String> objectKeys() {
    return handler.keys();
  }

  /** Stops the server. In-flight requests get no response. */
  @Override
  public void close() {
    servers.forEach(server -> server.stop(0));
    delayedWrites.shutdownNow();
    workers.shutdown();
    try {
      // Wait for in-flight requests so that they cannot modify the directory after the server has
      // stopped.
      var _ = workers.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    storage.close();
  }
}
