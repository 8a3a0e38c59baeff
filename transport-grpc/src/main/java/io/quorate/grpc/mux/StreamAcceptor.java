// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.mux;

import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.quorate.grpc.EventLoops;
import io.quorate.grpc.codec.Frame;
import io.quorate.grpc.codec.GroupHeader;
import io.quorate.grpc.codec.GrpcMethodDescriptors;
import io.quorate.grpc.codec.MessageStream;
import io.quorate.grpc.codec.StreamType;
import java.io.InputStream;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Accepts the streams of a port, and passes all other calls on. A group's share of a stream has the
 * token and the TLS session of the whole stream.
 */
public final class StreamAcceptor extends HandlerRegistry {
  /** Starts or closes each new stream. */
  public interface Handler {
    /** Handles a stream on its event loop. The headers name its group. */
    void accept(StreamType type, MessageStream<Frame> stream, Metadata headers);
  }

  private final EventLoops loops;
  private final HandlerRegistry others;
  private final Handler handler;
  private final int messageBytesMax;
  private final Set<SharedStream> open = ConcurrentHashMap.newKeySet();

  public StreamAcceptor(
      EventLoops loops, HandlerRegistry others, Handler handler, int messageBytesMax) {
    this.loops = loops;
    this.others = others;
    this.handler = handler;
    this.messageBytesMax = messageBytesMax;
  }

  @Override
  public List<ServerServiceDefinition> getServices() {
    return others.getServices();
  }

  @Override
  public @Nullable ServerMethodDefinition<?, ?> lookupMethod(
      String name, @Nullable String authority) {
    if (name.equals(StreamType.CLIENT.method())) {
      return define(
          name,
          StreamType.CLIENT::parse,
          (call, headers) -> handler.accept(StreamType.CLIENT, call, headers));
    }
    for (StreamType type : StreamType.values()) {
      if (name.equals(type.sharedMethod())) {
        return define(
            name,
            in -> PacketCodec.parse(type, in),
            (call, headers) -> acceptShared(type, call, headers));
      }
    }
    return others.lookupMethod(name, authority);
  }

  private <T> ServerMethodDefinition<?, ?> define(
      String name, Function<InputStream, T> parse, BiConsumer<MessageStream<T>, Metadata> accept) {
    return ServerMethodDefinition.create(
        GrpcMethodDescriptors.stream(
            name, GrpcMethodDescriptors.parser(parse), GrpcMethodDescriptors.BYTES),
        (call, headers) -> {
          var stream = new AcceptedCall<>(call, headers, messageBytesMax);
          accept.accept(stream, headers);
          return stream;
        });
  }

  private void acceptShared(StreamType type, MessageStream<List<Packet>> call, Metadata headers) {
    var shared =
        new SharedStream(
            type,
            call,
            loops,
            loops.serial(),
            (stream, group) -> handler.accept(type, stream, GroupHeader.with(headers, group)));
    open.add(shared);
    shared.start(() -> {}, _ -> open.remove(shared));
  }

  /** Ends all shared streams, so that the server need not wait for them when it shuts down. */
  public void closeStreams() {
    Status status = Status.UNAVAILABLE.withDescription("the server is closing");
    open.forEach(stream -> stream.loop.execute(() -> stream.close(status)));
  }
}
