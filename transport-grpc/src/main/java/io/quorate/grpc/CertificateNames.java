// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.quorate.api.NodeId;
import io.quorate.node.config.Endpoint;
import java.net.IDN;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.Certificate;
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
 * The names in a remote certificate signed by one of the group's CAs.
 *
 * @param all the subject's common name, followed by the DNS, URI and IP subject alternative names
 * @param likeness how the certificate compares with this replica's own
 */
public record CertificateNames(Set<String> all, Likeness likeness) {
  /**
   * A host does not mark a replica, because clients run on the same machines. The common name does.
   */
  public enum Likeness {
    /** The certificates have different common names. */
    DIFFERENT,
    /** They have the same common name, or each has none besides one of its hosts. */
    SAME_KIND,
    /** They have the same common name, and no other names. Such a certificate fits any address. */
    SAME_NAME
  }

  private static final int DNS = 2;
  private static final int URI = 6;
  private static final int IP = 7;

  /** Makes an immutable copy of the names. */
  public CertificateNames {
    all = Collections.unmodifiableSet(new LinkedHashSet<>(all));
  }

  /** Returns the certificate that the remote side has presented, or null if there is none. */
  public static @Nullable X509Certificate presentedOn(Attributes connection) {
    SSLSession session = connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    try {
      return session != null && session.getPeerCertificates()[0] instanceof X509Certificate remote
          ? remote
          : null;
    } catch (SSLPeerUnverifiedException e) {
      return null;
    }
  }

  /** Returns the names in a connection's peer certificate, or none without TLS or a certificate. */
  public static CertificateNames of(Attributes connection) {
    SSLSession session = connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    X509Certificate remote = presentedOn(connection);
    if (session == null || remote == null) {
      return new CertificateNames(Set.of(), Likeness.DIFFERENT);
    }
    Certificate[] own = session.getLocalCertificates();
    return of(remote, own == null ? null : (X509Certificate) own[0]);
  }

  /** Returns the names in a certificate, compared with the local certificate if there is one. */
  public static CertificateNames of(X509Certificate remote, @Nullable X509Certificate own) {
    Set<String> names = new LinkedHashSet<>();
    try {
      names.addAll(commonNames(remote));
      names.addAll(alternatives(remote));
      return new CertificateNames(names, own == null ? Likeness.DIFFERENT : compare(remote, own));
    } catch (CertificateParsingException | InvalidNameException e) {
      return new CertificateNames(names, Likeness.DIFFERENT);
    }
  }

  private static Likeness compare(X509Certificate remote, X509Certificate own)
      throws CertificateParsingException, InvalidNameException {
    Set<String> kind = kind(own);
    if (!kind.equals(kind(remote))) {
      return Likeness.DIFFERENT;
    }
    return !kind.isEmpty() && alternatives(own).isEmpty() && alternatives(remote).isEmpty()
        ? Likeness.SAME_NAME
        : Likeness.SAME_KIND;
  }

  /** Returns the common names that do not merely repeat a host. */
  private static Set<String> kind(X509Certificate certificate)
      throws CertificateParsingException, InvalidNameException {
    Set<String> kind = commonNames(certificate);
    kind.removeAll(alternatives(certificate));
    return kind;
  }

  private static Set<String> commonNames(X509Certificate certificate) throws InvalidNameException {
    Set<String> names = new LinkedHashSet<>();
    for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
      if (part.getType().equalsIgnoreCase("CN") && part.getValue() instanceof String name) {
        names.add(name);
      }
    }
    return names;
  }

  private static Set<String> alternatives(X509Certificate certificate)
      throws CertificateParsingException {
    Set<String> names = new LinkedHashSet<>();
    Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
    for (List<?> each : alternatives == null ? List.<List<?>>of() : alternatives) {
      int type = (Integer) each.get(0);
      if ((type == DNS || type == URI || type == IP) && each.get(1) instanceof String name) {
        names.add(name);
      }
    }
    return names;
  }

  /**
   * Returns true if a replica may use this certificate. For a replica that is not a member, the
   * certificate must be valid for one of the members.
   */
  public boolean matchesReplica(NodeId replica, SortedMap<NodeId, Endpoint> members) {
    Endpoint address = members.get(replica);
    return address == null ? matchesAnyMember(members) : matchesMember(replica, address);
  }

  /** Returns true if any member may use this certificate. */
  public boolean matchesAnyMember(SortedMap<NodeId, Endpoint> members) {
    return likeness == Likeness.SAME_NAME
        || members.entrySet().stream()
            .anyMatch(each -> matchesMember(each.getKey(), each.getValue()));
  }

  private boolean matchesMember(NodeId member, Endpoint address) {
    return all.contains(member.value())
        || likeness == Likeness.SAME_NAME
        || (likeness == Likeness.SAME_KIND && matchesHost(address.host()));
  }

  /** Returns true if a name matches the host, as in a client's host name verification. */
  private boolean matchesHost(String host) {
    String wanted =
        host.indexOf(':') >= 0 ? expandIpv6(host) : IDN.toASCII(host).replaceFirst("\\.$", "");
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
