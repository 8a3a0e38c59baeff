// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.access;

import com.google.common.collect.Comparators;
import io.quorate.grpc.CertificateNames;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The immutable access rules of a group.
 *
 * @param tokens token names, keyed by the token's SHA-256 in lowercase hex
 * @param rights the granted access levels, keyed by token name or certificate name
 * @param defaultLevel the access level granted to all callers, including anonymous ones
 * @param namedPeers whether a replica's certificate must contain its name or its host
 */
public record AccessRules(
    Map<String, String> tokens,
    Map<String, AccessLevel> rights,
    AccessLevel defaultLevel,
    boolean namedPeers) {

  /** Rules that allow every operation to every caller. */
  public static final AccessRules OPEN =
      new AccessRules(Map.of(), Map.of(), AccessLevel.OPERATE, false);

  /** The rules of mutual TLS alone: any certificate may write, and only a replica's may operate. */
  public static final AccessRules CERTIFIED =
      new AccessRules(Map.of(), Map.of(), AccessLevel.WRITE, true);

  /** Makes immutable copies of the maps. */
  public AccessRules {
    tokens = Map.copyOf(tokens);
    rights = Map.copyOf(rights);
  }

  /**
   * Returns true if a certificate has the {@code operate} permission, which includes membership
   * changes.
   */
  public boolean mayOperate(CertificateNames certificate) {
    return levelOf(certificate.all()) == AccessLevel.OPERATE;
  }

  /** Returns rules that allow only what both these and the other rules allow. */
  AccessRules intersect(AccessRules other) {
    Map<String, String> commonTokens = new HashMap<>(tokens);
    commonTokens.entrySet().retainAll(other.tokens.entrySet());
    Map<String, AccessLevel> commonRights = new HashMap<>(other.rights);
    commonRights.putAll(rights);
    commonRights.replaceAll(
        (name, _) -> Comparators.min(levelOf(List.of(name)), other.levelOf(List.of(name))));
    return new AccessRules(
        commonTokens,
        commonRights,
        Comparators.min(defaultLevel, other.defaultLevel),
        namedPeers || other.namedPeers);
  }

  AccessLevel levelOf(Iterable<String> names) {
    AccessLevel most = defaultLevel;
    for (String name : names) {
      most = Comparators.max(most, rights.getOrDefault(name, AccessLevel.NONE));
    }
    return most;
  }
}
