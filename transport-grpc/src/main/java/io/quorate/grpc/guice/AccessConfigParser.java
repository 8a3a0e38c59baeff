// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.guice;

import io.quorate.grpc.access.AccessControl;
import io.quorate.grpc.access.AccessLevel;
import io.quorate.grpc.access.AccessRules;
import io.quorate.grpc.access.InvalidRulesException;
import io.quorate.node.config.ConfigSection;
import io.quorate.node.config.ConfigurationException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Parses the access control settings. A name that is not listed under {@code tokens} refers to a
 * certificate.
 *
 * <pre>{@code
 * quorate.access {
 *   read = [dashboard]          # each right includes those before it
 *   write = [shop]
 *   operate = ["ann@example.org"]
 *   tokens { shop = 9f86d0…, dashboard = 60303a… }   # SHA-256 of each token
 *   peers = named               # or any, if every certificate may act as a replica
 * }
 * }</pre>
 */
final class AccessConfigParser {
  private static final Pattern SHA_256 = Pattern.compile("[0-9a-f]{64}");
  private static final String WILDCARD = "anybody";

  private AccessConfigParser() {}

  /**
   * Whether a replica's certificate must contain its name, or may be any certificate signed by the
   * CA.
   */
  private enum PeerCertificatePolicy {
    NAMED,
    ANY
  }

  /**
   * Parses the section and records any problems in it.
   *
   * @param certificates whether callers can present certificates
   */
  static AccessRules read(ConfigSection section, boolean certificates) {
    Map<String, String> tokens = readTokens(section.section("tokens"));
    Map<String, AccessLevel> rights = new HashMap<>();
    for (AccessLevel right : List.of(AccessLevel.READ, AccessLevel.WRITE, AccessLevel.OPERATE)) {
      for (String name : section.names(right.key())) {
        rights.put(name, right); // A higher access level includes the lower ones.
        if (!certificates && !name.equals(WILDCARD) && !tokens.containsValue(name)) {
          section.problem(
              right.key(),
              "lists "
                  + name
                  + ", which has no token in "
                  + section.name("tokens")
                  + ". Add a token, or configure quorate.tls to use certificates");
        }
      }
    }
    boolean named =
        section.choice("peers", PeerCertificatePolicy.NAMED) == PeerCertificatePolicy.NAMED;
    AccessLevel defaultLevel = rights.remove(WILDCARD);
    if (defaultLevel == null && rights.isEmpty()) {
      section.problem(
          "write",
          "is missing. Set at least one of 'read', 'write' and 'operate' to a list of"
              + " names or to "
              + WILDCARD);
    }
    return new AccessRules(
        tokens, rights, defaultLevel == null ? AccessLevel.NONE : defaultLevel, named);
  }

  /** Returns a supplier that reads the section again on each call. See {@link AccessControl}. */
  static Supplier<AccessRules> reloader(ConfigSection section, boolean certificates) {
    return () -> {
      List<AccessRules> readable = new ArrayList<>(1);
      try {
        var _ = section.again(now -> readable.add(read(now, certificates))).get();
        return readable.getFirst();
      } catch (ConfigurationException e) {
        throw readable.isEmpty() ? e : new InvalidRulesException(readable.getFirst(), e);
      }
    };
  }

  private static Map<String, String> readTokens(ConfigSection section) {
    Map<String, String> tokens = new HashMap<>();
    section
        .texts()
        .forEach((name, text) -> {
          String hash = text.strip().toLowerCase(Locale.ROOT);
          // Omit the value from the error, because the user may have entered the token instead of
          // its hash.
          if (!SHA_256.matcher(hash).matches()) {
            section.problem(
                ConfigSection.keyOf(name),
                "is not a SHA-256 hash. Use the 64 hex digits that 'sha256sum' prints for"
                    + " the token file");
          } else if (tokens.putIfAbsent(hash, name) != null) {
            section.problem(
                ConfigSection.keyOf(name),
                "duplicates the token of "
                    + tokens.get(hash)
                    + ". Use a different token for each name");
          }
        });
    return tokens;
  }
}
