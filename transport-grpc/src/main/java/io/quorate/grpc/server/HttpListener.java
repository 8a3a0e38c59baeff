// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.server;

import io.grpc.netty.shaded.io.netty.bootstrap.ServerBootstrap;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.channel.group.ChannelGroup;
import io.grpc.netty.shaded.io.netty.channel.group.DefaultChannelGroup;
import io.grpc.netty.shaded.io.netty.channel.socket.SocketChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpChunkedInput;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpDecoderConfig;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObject;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpServerCodec;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.stream.ChunkedStream;
import io.grpc.netty.shaded.io.netty.handler.stream.ChunkedWriteHandler;
import io.grpc.netty.shaded.io.netty.handler.timeout.IdleStateEvent;
import io.grpc.netty.shaded.io.netty.handler.timeout.IdleStateHandler;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.core.runtime.ThreadPools;
import io.quorate.grpc.EventLoops;
import io.quorate.grpc.InboundConnections;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;

/**
 * Answers one HTTP request per connection, within the limit of {@link InboundConnections}. The
 * JDK's server can only refuse new connections, so idle ones would make a liveness probe fail.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed operation closes its connection.
public final class HttpListener implements AutoCloseable {
  /** The content type of plain text. */
  public static final String TEXT = "text/plain; charset=utf-8";

  /** Limits the pages that are being rendered, and those that wait for slow readers. */
  private static final int PAGES_MAX = 64;

  private static final int HEAD_BYTES_MAX = 32 << 10;
  private static final int IDLE_SECONDS = 120;
  private static final long CLOSE_MILLIS = 5_000;
  private static final HttpDecoderConfig DECODER =
      new HttpDecoderConfig()
          .setMaxInitialLineLength(HEAD_BYTES_MAX)
          .setMaxHeaderSize(HEAD_BYTES_MAX)
          .setStrictLineParsing(false); // Probes in shell scripts often omit the carriage return.

  /** A page with its status code and content type. */
  public record Response(int status, String type, String text) {}

  private final EventLoops loops = EventLoops.of(ProcessResources.SHARED);
  private final EventLoop loop = loops.group().next();
  private final ChannelGroup channels = new DefaultChannelGroup(loop, true);
  private final ExecutorService threads =
      ThreadPools.bounded(loops.resources(), "quorate-http", PAGES_MAX);
  private final SequencedSet<Channel> writing = new LinkedHashSet<>(); // Confined to the loop.
  private final Function<String, Response> pages;

  /** Creates a listener for the pages that the function returns for a path. It may block. */
  public HttpListener(Function<String, Response> pages) {
    this.pages = pages;
  }

  /** Binds the port and starts serving. */
  public void start(String host, int port) throws IOException {
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loop)
            .channelFactory(InboundConnections.serverChannels(loops))
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel channel) {
                    channels.add(channel);
                    loops.options().forEach(channel.config()::setOption);
                    channel
                        .pipeline()
                        .addLast(
                            new IdleStateHandler(0, 0, IDLE_SECONDS),
                            new HttpServerCodec(DECODER),
                            new ChunkedWriteHandler(), // Keeps large pages out of direct memory.
                            new Exchange(channel));
                  }
                })
            .bind(InetAddress.getAllByName(host)[0], port)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IOException(bound.cause().getMessage(), bound.cause());
    }
    channels.add(bound.channel());
  }

  private Response render(HttpRequest request) {
    String path;
    try {
      path = request.decoderResult().isSuccess() ? URI.create(request.uri()).getPath() : null;
    } catch (IllegalArgumentException e) {
      path = null;
    }
    if (path == null) {
      return new Response(400, TEXT, "the request is malformed or exceeds 32 KiB\n");
    }
    return switch (request.method().name()) {
      case "GET", "HEAD" -> pages.apply(path);
      default -> new Response(405, TEXT, "method not allowed; use GET or HEAD\n");
    };
  }

  private final class Exchange extends SimpleChannelInboundHandler<HttpObject> {
    private final SocketChannel channel;
    private int requests;

    Exchange(SocketChannel channel) {
      this.channel = channel;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
      if (!(message instanceof HttpRequest request)) {
        return;
      }
      if (++requests == 1) {
        CompletableFuture.supplyAsync(() -> channel.isOpen() ? render(request) : null, threads)
            .handleAsync((page, failure) -> page == null ? channel.close() : send(page), loop);
      } else if (requests > PAGES_MAX) {
        channel.close(); // The codec remembers every pipelined request.
      }
    }

    private ChannelFuture send(Response page) {
      if (writing.size() == PAGES_MAX) {
        writing.removeFirst().close();
      }
      writing.add(channel);
      byte[] body = page.text().getBytes(StandardCharsets.UTF_8);
      var head =
          new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(page.status()));
      head.headers()
          .set("Content-Type", page.type())
          .set("Content-Length", body.length)
          .set("Connection", "close");
      channel.write(head);
      return channel
          .writeAndFlush(new HttpChunkedInput(new ChunkedStream(new ByteArrayInputStream(body))))
          .addListener(written -> {
            writing.remove(channel);
            // Closing with unread input would reset the connection, and could discard the response.
            var _ = channel.isInputShutdown() ? channel.close() : channel.shutdownOutput();
          });
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof IdleStateEvent
          || (channel.isInputShutdown() && (requests == 0 || channel.isOutputShutdown()))) {
        channel.close();
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
      channel.close();
    }
  }

  @Override
  public void close() {
    if (!loop.isShuttingDown()) {
      channels.close().awaitUninterruptibly(CLOSE_MILLIS);
      loops.awaitClosedSockets(CLOSE_MILLIS);
    }
    threads.shutdownNow();
  }
}
