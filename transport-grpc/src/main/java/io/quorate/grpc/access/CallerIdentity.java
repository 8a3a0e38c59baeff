// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.access;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.session.SessionOwner;
import io.quorate.grpc.BearerToken;
import io.quorate.grpc.CertificateNames;
import io.quorate.grpc.InboundConnections;
import io.quorate.node.config.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The identity and access level of a caller. The access level is computed on the first check and
 * cached until the rules change or a check fails. This class is not thread-safe.
 */
public final class CallerIdentity {
  private final AccessControl access;
  private final GroupId group;
  private final Supplier<SortedMap<NodeId, Endpoint>> members;
  private final Attributes connection;
  private final @Nullable String token;
  private @Nullable CertificateNames certificateNames;
  private List<String> hashes = List.of();
  private @Nullable SessionOwner owner;
  private int evaluatedVersion = -1;
  private AccessLevel level = AccessLevel.NONE;

  /**
   * Captures the credentials of a call.
   *
   * @param members the group's members, which have full access because they also call each other as
   *     clients
   */
  public CallerIdentity(
      AccessControl access,
      GroupId group,
      Supplier<SortedMap<NodeId, Endpoint>> members,
      Attributes connection,
      Metadata headers) {
    this.access = access;
    this.group = group;
    this.members = members;
    this.connection = connection;
    this.token = BearerToken.fromHeaders(headers);
  }

  /** Returns true if the caller has at least the given access level. */
  public boolean hasAccess(AccessLevel required) {
    int version = access.version();
    if (version != evaluatedVersion) {
      evaluatedVersion = version;
      level = evaluate(access.rules());
    }
    if (required.compareTo(level) <= 0) {
      return true;
    }
    // Evaluate the rules again before denying access, because the caller may have become a member.
    level = evaluate(access.rules());
    return required.compareTo(level) <= 0;
  }

  /**
   * Returns true if the caller's credentials would allow it to open a peer connection as one of the
   * given replicas. Without TLS, peer connections need no credentials.
   */
  public boolean hasPeerCredentials(SortedMap<NodeId, Endpoint> replicas) {
    if (connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION) == null) {
      return true;
    }
    return access.rules().namedPeers()
        ? certificate().matchesAnyMember(replicas)
        : !certificate().all().isEmpty();
  }

  /**
   * Returns the owner of the caller's sessions, under the rules of the last {@link #hasAccess}.
   *
   * @param claimsReplica whether the caller has introduced itself as a replica
   */
  public SessionOwner sessionOwner(boolean claimsReplica) {
    // Check a rejected claim again, because the caller may have become a member.
    if (owner == null || (claimsReplica && !owner.equals(SessionOwner.REPLICA))) {
      owner = findOwner(claimsReplica);
    }
    return owner;
  }

  private SessionOwner findOwner(boolean claimsReplica) {
    // Trust the handshake only if the caller could also connect as a peer, or add one.
    boolean peer = hasPeerCredentials(members.get());
    if (certificate().matchesAnyMember(members.get())
        || (claimsReplica && (peer || level == AccessLevel.OPERATE))) {
      return SessionOwner.REPLICA;
    }
    return SessionOwner.named(principal());
  }

  private AccessLevel evaluate(AccessRules rules) {
    owner = null;
    AccessLevel granted = grantedBy(rules);
    if (granted != AccessLevel.NONE) {
      InboundConnections.onAuthorizedClient(connection);
    }
    return granted;
  }

  private AccessLevel grantedBy(AccessRules rules) {
    if (rules.defaultLevel() == AccessLevel.OPERATE) {
      return AccessLevel.OPERATE;
    }
    AccessLevel found = rules.levelOf(names(rules));
    return found != AccessLevel.OPERATE && certificate().matchesAnyMember(members.get())
        ? AccessLevel.OPERATE
        : found;
  }

  private CertificateNames certificate() {
    CertificateNames known = certificateNames;
    if (known == null) {
      known = CertificateNames.of(connection);
      certificateNames = known;
    }
    return known;
  }

  /**
   * Returns the names that identify the caller: the name configured for its token, followed by the
   * names in its certificate.
   */
  private List<String> names(AccessRules rules) {
    List<String> names = tokenNames(rules);
    names.addAll(certificate().all());
    return names;
  }

  /**
   * Returns the name of the caller's token, or else the sorted names in its certificate. They stay
   * the same when a credential is renewed. An anonymous caller has none.
   */
  public List<String> principal() {
    List<String> names = tokenNames(access.rules());
    return names.isEmpty() ? certificate().all().stream().sorted().toList() : names;
  }

  private List<String> tokenNames(AccessRules rules) {
    if (token != null && hashes.isEmpty()) {
      hashes = BearerToken.hashes(token);
    }
    List<String> names = new ArrayList<>();
    for (String hash : hashes) {
      String name = rules.tokens().get(hash);
      if (name != null) {
        names.add(name);
      }
    }
    return names;
  }

  /**
   * Returns a refusal that names the caller, the denied operation and the setting that grants it.
   */
  public Refusal refusal(AccessLevel required) {
    List<String> names = names(access.rules());
    String may = " is not authorized to " + required.verb() + " group " + group + ". ";
    String setting = "quorate.access." + required.key();
    String text;
    if (!names.isEmpty()) {
      text = names.get(0) + may + "Add this name to " + setting;
    } else if (token != null) {
      text =
          "a client with an unknown token"
              + may
              + "Add the token's SHA-256 hash to quorate.access.tokens";
    } else {
      text =
          "a client without a token"
              + may
              + "Pass a token listed in "
              + setting
              + " with --token-file or quorate.grpc.token-file";
    }
    return Refusal.of(RefusalCode.NOT_AUTHORIZED, text);
  }
}
