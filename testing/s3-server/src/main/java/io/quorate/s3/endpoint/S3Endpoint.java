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
 * An S3 server on the loopback interface. Conditional writes are atomic for each key; what a server
 * on a folder has answered as stored survives it. Signatures are not checked.
 */
public final class S3Endpoint implements AutoCloseable {
  static {
    // Without it each answer waits 40 ms for an acknowledgement that the client delays.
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
  private final ScheduledThreadPoolExecutor late;
  private final Storage storage;
  private final RequestHandler handler;

  /**
   * What to serve, and how.
   *
   * @param port of the loopback interface; 0: any that is free
   * @param folder that holds the objects; null: they are in memory and end with the server
   * @param buckets that exist; empty: every bucket that is asked for
   */
  public record Options(
      int port, @Nullable Path folder, TreeSet<String> buckets, Latency latency, Faults faults) {

    /** A quick and faultless server in memory, at any free port. */
    public static final Options DEFAULT =
        new Options(0, null, new TreeSet<>(), Latency.NONE, Faults.NONE);

    /** These options with another port. */
    public Options withPort(int other) {
      return new Options(other, folder, buckets, latency, faults);
    }

    /** These options with objects in a folder. */
    public Options withFolder(Path other) {
      return new Options(port, other, buckets, latency, faults);
    }

    /** These options with one bucket only. */
    public Options withBucket(String bucket) {
      TreeSet<String> one = new TreeSet<>();
      one.add(bucket);
      return new Options(port, folder, one, latency, faults);
    }

    /** These options with other times. */
    public Options withLatency(Latency other) {
      return new Options(port, folder, buckets, other, faults);
    }

    /** These options with other faults. */
    public Options withFaults(Faults other) {
      return new Options(port, folder, buckets, latency, other);
    }
  }

  private S3Endpoint(List<HttpServer> servers, Storage storage, Options options)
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
    late =
        new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().daemon().name("s3-endpoint-late").factory());
    handler = new RequestHandler(storage, options, late);
    for (HttpServer server : servers) {
      server.setExecutor(workers);
      server.createContext("/", handler);
      server.start();
    }
  }

  /**
   * Starts a server; it answers on return.
   *
   * @throws IOException if the port is taken or the folder cannot be used
   */
  public static S3Endpoint start(Options options) throws IOException {
    List<HttpServer> servers = listen(options.port());
    Storage storage = null;
    S3Endpoint endpoint = null;
    try {
      Path folder = options.folder();
      storage = folder == null ? new MemoryStorage() : FolderStorage.open(folder);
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
          "port %s is not free (%s): end what listens there, or name another one"
              .formatted(port, e.getMessage()),
          e);
    }
    try {
      int same = servers.get(0).getAddress().getPort();
      servers.add(
          HttpServer.create(new InetSocketAddress(InetAddress.getByAddress(IPV6), same), BACKLOG));
    } catch (IOException e) {
      // A machine without IPv6, where localhost is the other address only.
    }
    return servers;
  }

  /** Where it is. */
  public URI uri() {
    return URI.create("http://127.0.0.1:" + port());
  }

  /** The port that it listens at. */
  public int port() {
    return servers.get(0).getAddress().getPort();
  }

  /**
   * Requests by method and status ({@code put.200}, {@code get.304}, …), faults by name ({@code
   * fault.lost}, …), and bytes.
   */
  public SortedMap<String, Long> counters() {
    return handler.counters();
  }

  /** From now on these go wrong, whatever the options were. */
  public void setFaults(Faults faults) {
    handler.setFaults(faults);
  }

  /** The objects that are there, each with its bucket before its key. */
  public List<String> objectsNow() {
    return handler.keys();
  }

  /** Ends; requests under way get no answer. */
  @Override
  public void close() {
    servers.forEach(server -> server.stop(0));
    late.shutdownNow();
    workers.shutdown();
    try {
      // What has begun ends soon. Whoever opens the folder next must not find it changing.
      boolean unused = workers.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    storage.close();
  }
}
