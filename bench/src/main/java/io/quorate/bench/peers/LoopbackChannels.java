// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.peers;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.grpc.EventLoops;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** Opens plain gRPC channels on the event loops that Quorate's own clients use. */
public final class LoopbackChannels {
  private LoopbackChannels() {}

  /** Returns a channel with its own socket, whose callbacks run on the event loop. */
  public static ManagedChannel open(int port) {
    EventLoops loops = EventLoops.of(ProcessResources.SHARED);
    return NettyChannelBuilder.forAddress(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
        .usePlaintext()
        .eventLoopGroup(loops.group())
        .channelType(loops.channelType())
        .directExecutor()
        .disableRetry()
        .build();
  }
}
