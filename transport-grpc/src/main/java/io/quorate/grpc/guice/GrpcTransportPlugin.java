// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.guice;

import com.google.inject.Module;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.grpc.BearerToken;
import io.quorate.grpc.ListenAddress;
import io.quorate.grpc.TlsFiles;
import io.quorate.grpc.TransportLimits;
import io.quorate.grpc.access.AccessRules;
import io.quorate.grpc.network.GrpcNetwork;
import io.quorate.grpc.network.GrpcSettings;
import io.quorate.grpc.network.ListenSettings;
import io.quorate.node.config.ConfigSection;
import io.quorate.node.config.DataSize;
import io.quorate.node.config.DurationRange;
import io.quorate.node.config.Endpoint;
import io.quorate.node.config.TlsSettings;
import io.quorate.node.plugin.Network;
import io.quorate.node.plugin.RuntimeModule;
import io.quorate.node.plugin.TransportPlugin;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The plugin for the {@code grpc} transport, which reads the section {@code quorate.grpc}. */
public final class GrpcTransportPlugin implements TransportPlugin {
  private static final DataSize MIB = new DataSize(1 << 20);

  @Override
  public String name() {
    return "grpc";
  }

  @Override
  public Module configure(ConfigSection section, @Nullable TlsSettings tls) {
    GrpcSettings settings = read(section, tls);
    return binder -> {
      binder.install(new RuntimeModule());
      var resources = binder.getProvider(ProcessResources.class);
      binder.bind(Network.class).toProvider(() -> new GrpcNetwork(settings, resources.get()));
    };
  }

  static GrpcSettings read(ConfigSection section, @Nullable TlsSettings tls) {
    DataSize queue =
        section.size("peer-queue", new DataSize(64L << 20), MIB, new DataSize(16L << 30));
    DataSize message =
        section.size(
            "message", new DataSize(80L << 20), new DataSize(4L << 20), new DataSize(1L << 30));
    DurationRange reconnect = section.range("reconnect", "20 ms .. 1 s");
    if (!reconnect.min().isPositive()) {
      section.problem("reconnect", "must have a minimum greater than 0");
      reconnect = new DurationRange(reconnect.max(), reconnect.max());
    }
    ListenAddress listen = readListenAddress(section.parent());
    Duration resolveTimeout =
        section.duration(
            "resolve-timeout",
            ListenSettings.DEFAULT.resolveTimeout(),
            Duration.ZERO,
            Duration.ofDays(365));
    boolean clientCertificates = section.flag("client-certificates", true);
    boolean plainTokens = section.flag("plain-tokens", false);
    BearerToken token =
        section.optionalText("token-file").isEmpty()
            ? null
            : new BearerToken(section.file("token-file"), plainTokens);
    Optional<ConfigSection> access = section.beside("access");
    AccessRules rules = access.map(it -> AccessConfigParser.read(it, tls != null)).orElse(null);
    if (tls == null && !plainTokens) {
      Endpoint exposed = findRemoteMember(section);
      if (exposed != null && token != null) {
        section.problem("token-file", BearerToken.plaintextError(exposed));
      } else if (exposed != null && rules != null && !rules.tokens().isEmpty()) {
        access.orElseThrow().problem("tokens", BearerToken.plaintextError(exposed));
      } else if (listen != null
          && !new Endpoint(listen.host(), 1).isLoopback()
          && rules != null
          && !rules.tokens().isEmpty()) {
        section
            .parent()
            .problem(
                "listen",
                "would accept unencrypted tokens on "
                    + listen.host()
                    + ". Configure quorate.tls, or set 'quorate.grpc.plain-tokens = true'");
      }
    }
    return new GrpcSettings(
        TransportLimits.of(
            Math.toIntExact(message.bytes()), queue.bytes(), reconnect.min(), reconnect.max()),
        tls == null
            ? null
            : new TlsFiles(tls.certificate(), tls.key(), tls.authority(), clientCertificates),
        token,
        access.map(it -> AccessConfigParser.reloader(it, tls != null)).orElse(null),
        new ListenSettings(listen, resolveTimeout, section.parent().flag("insecure", false)));
  }

  /** Reads {@code quorate.listen}. The result has port 0 if only a host is given. */
  private static @Nullable ListenAddress readListenAddress(ConfigSection root) {
    String text = root.optionalText("listen").orElse(null);
    if (text == null) {
      return null;
    }
    // Do not treat a bare number as a host. The user most likely meant a port, but the JDK would
    // parse it as an IP address.
    boolean hostOnly = text.endsWith("]") || !(text.contains(":") || text.strip().matches("\\d+"));
    try {
      var parsed = Endpoint.parse(hostOnly ? text + ":1" : text);
      return new ListenAddress(parsed.host(), hostOnly ? 0 : parsed.port());
    } catch (IllegalArgumentException e) {
      root.problem(
          "listen",
          "is not a valid address: \""
              + text
              + "\". Use host or host:port, such as 0.0.0.0 or [::]:7101");
      return null;
    }
  }

  /** Returns a member address that is not a loopback address, or null if there is none. */
  private static @Nullable Endpoint findRemoteMember(ConfigSection section) {
    ConfigSection members = section.beside("members").orElse(null);
    if (members == null) {
      return null;
    }
    for (String address : members.texts().values()) {
      try {
        Endpoint member = Endpoint.parse(address);
        if (!member.isLoopback()) {
          return member;
        }
      } catch (IllegalArgumentException e) {
        return null; // The invalid address is reported when quorate.members is parsed.
      }
    }
    return null;
  }
}
