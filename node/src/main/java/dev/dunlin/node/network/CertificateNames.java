// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.network;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;

/// Finds the names in a client's certificate that `tls-auth-clients-user` takes for those of users. Pure.
final class CertificateNames {
    /// The tag of a URI among the alternative names (RFC 5280).
    private static final Integer URI_TAG = 6;

    private CertificateNames() {}

    /// {@return the names in the order of the certificate; none if they cannot be read, so that the client has to use AUTH}
    static List<String> of(X509Certificate certificate, String field) {
        try {
            return switch (field) {
                case "cn" ->
                        new LdapName(certificate.getSubjectX500Principal().getName())
                                .getRdns().stream()
                                        .filter(part -> part.getType().equals("CN"))
                                        .limit(1)
                                        .map(part -> part.getValue().toString())
                                        .toList();
                case "uri" ->
                        Stream.ofNullable(certificate.getSubjectAlternativeNames())
                                .flatMap(Collection::stream)
                                .filter(name -> URI_TAG.equals(name.getFirst()))
                                .map(name -> name.get(1).toString())
                                .toList();
                default -> List.of();
            };
        } catch (InvalidNameException | CertificateParsingException unreadable) {
            return List.of();
        }
    }
}
