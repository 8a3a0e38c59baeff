// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.access;

import io.quorate.api.NodeId;
import io.quorate.grpc.Endpoint;
import java.net.IDN;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The names in a remote certificate signed by one of the group's CAs: the subject's common name,
 * followed by the DNS, URI and IP subject alternative names.
 */
public record CertificateNames(Set<String> all) {
  private static final int DNS = 2;
  private static final int URI = 6;
  private static final int IP = 7;

  /** Makes an immutable copy of the names. */
  public CertificateNames {
    all = Collections.unmodifiableSet(new LinkedHashSet<>(all));
  }

  /** Returns the names in a session's peer certificate, or none without TLS or a certificate. */
  public static CertificateNames of(@Nullable SSLSession session) {
    Set<String> names = new LinkedHashSet<>();
    try {
      if (session != null
          && session.getPeerCertificates()[0] instanceof X509Certificate certificate) {
        addCommonName(certificate, names);
        addAlternatives(certificate.getSubjectAlternativeNames(), names);
      }
    } catch (SSLPeerUnverifiedException | CertificateParsingException | InvalidNameException e) {
      // There is no certificate, or its remaining names cannot be parsed.
      return new CertificateNames(names);
    }
    return new CertificateNames(names);
  }

  private static void addCommonName(X509Certificate certificate, Set<String> names)
      throws InvalidNameException {
    for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
      if (part.getType().equalsIgnoreCase("CN") && part.getValue() instanceof String name) {
        names.add(name);
      }
    }
  }

  private static void addAlternatives(
      @Nullable Collection<List<?>> alternatives, Set<String> names) {
    if (alternatives == null) {
      return;
    }
    for (List<?> each : alternatives) {
      int kind = (Integer) each.get(0);
      if ((kind == DNS || kind == URI || kind == IP) && each.get(1) instanceof String name) {
        names.add(name);
      }
    }
  }

  /**
   * Returns true if a replica may use this certificate. For a member, the certificate must name the
   * replica or the host of its address. For a replica that is not a member, the certificate must be
   * valid for one of the members.
   */
  public boolean matchesReplica(NodeId replica, SortedMap<NodeId, Endpoint> members) {
    Endpoint listens = members.get(replica);
    return listens == null
        ? matchesAnyMember(members)
        : all.contains(replica.value()) || matchesHost(listens.host());
  }

  /** Returns true if the certificate names any member or a member's host. */
  boolean matchesAnyMember(SortedMap<NodeId, Endpoint> members) {
    return members.entrySet().stream()
        .anyMatch(member ->
            all.contains(member.getKey().value()) || matchesHost(member.getValue().host()));
  }

  /** Returns true if a name matches the host, as in a client's host name verification. */
  private boolean matchesHost(String host) {
    String wanted = host.indexOf(':') >= 0 ? expandIpv6(host) : lowerCase(IDN.toASCII(host));
    int dot = wanted.indexOf('.');
    String wildcard = dot > 0 ? "*" + wanted.substring(dot) : wanted;
    return all.stream()
        .map(CertificateNames::lowerCase)
        .anyMatch(name -> name.equals(wanted) || name.equals(wildcard));
  }

  /** Expands an IPv6 address to the unabbreviated form in which certificates report it. */
  private static String expandIpv6(String address) {
    try {
      // This does not query DNS, because the argument is an IP address literal.
      return InetAddress.getByName(address).getHostAddress();
    } catch (UnknownHostException e) {
      return address;
    }
  }

  private static String lowerCase(String name) {
    return name.toLowerCase(Locale.ROOT);
  }
}
