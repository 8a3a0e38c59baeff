// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.access;

import java.util.Map;

/**
 * What a group's settings grant. Immutable.
 *
 * @param tokens names of the tokens, by the SHA-256 of each in lower-case hexadecimal digits
 * @param rights by the name of a token, or by one that a certificate has
 * @param anybody what those may do who have no name
 * @param namedPeers whether a replica's certificate must name it, or the host of its address
 */
public record AccessRules(
    Map<String, String> tokens, Map<String, Right> rights, Right anybody, boolean namedPeers) {

  /** Whoever reaches the port may do everything. */
  public static final AccessRules OPEN = new AccessRules(Map.of(), Map.of(), Right.OPERATE, false);

  /** Copies what it is given. */
  public AccessRules {
    tokens = Map.copyOf(tokens);
    rights = Map.copyOf(rights);
  }

  /** Returns true if a certificate may operate the group, and so change its members. */
  public boolean mayOperate(CertificateNames certificate) {
    return of(certificate.all()) == Right.OPERATE;
  }

  Right of(Iterable<String> names) {
    Right most = anybody;
    for (String name : names) {
      most = most.or(rights.getOrDefault(name, Right.NONE));
    }
    return most;
  }
}
