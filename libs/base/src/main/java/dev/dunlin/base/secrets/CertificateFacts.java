// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.secrets;

import java.net.InetAddress;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// What can be told about the certificate of a [TlsMaterial] without a peer. It must have one.
public record CertificateFacts(TlsMaterial material) {
    // RFC 5280
    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
    private static final String ANY_USE = "2.5.29.37.0";
    private static final Integer DNS_TAG = 2;
    private static final Integer IP_TAG = 7;

    private X509Certificate own() {
        return material.chain().getFirst();
    }

    public boolean allowsServer() {
        return allows(SERVER_AUTH);
    }

    public boolean allowsClient() {
        return allows(CLIENT_AUTH);
    }

    /// The JDK does not check the uses of a certificate that is itself trusted.
    private boolean allows(String use) {
        try {
            List<String> uses = own().getExtendedKeyUsage();
            return uses == null
                    || uses.contains(use)
                    || uses.contains(ANY_USE)
                    || material.authorities().contains(own());
        } catch (CertificateParsingException unreadable) {
            return true;
        }
    }

    /// {@return the Unix time at which the certificate or one of its issuers expires} Of a renewed CA, the later time counts.
    @SuppressWarnings("JavaUtilDate") // The API of certificates has no other type.
    public long expirySeconds() {
        List<X509Certificate> issuers = new ArrayList<>(material.chain());
        issuers.addAll(material.authorities());
        long expiryMs = Long.MAX_VALUE;
        Optional<X509Certificate> next = Optional.of(own());
        while (next.isPresent()) {
            X509Certificate link = next.get();
            expiryMs = Math.min(expiryMs, link.getNotAfter().getTime());
            issuers.removeIf(
                    each -> each.getSubjectX500Principal().equals(link.getSubjectX500Principal()));
            next =
                    issuers.stream()
                            .filter(each ->
                                    each.getSubjectX500Principal()
                                            .equals(link.getIssuerX500Principal()))
                            .max(Comparator.comparing(X509Certificate::getNotAfter));
        }
        return expiryMs / 1000;
    }

    /// {@return whether an alternative name covers this IP address or host name} Many clients ignore the common name.
    public boolean names(String host) {
        Optional<InetAddress> ip = literal(host);
        try {
            return Stream.ofNullable(own().getSubjectAlternativeNames())
                    .flatMap(Collection::stream)
                    .filter(name -> name.getFirst().equals(ip.isPresent() ? IP_TAG : DNS_TAG))
                    .map(name -> name.get(1).toString())
                    .anyMatch(name ->
                            ip.isPresent()
                                    ? ip.equals(literal(name))
                                    : name.equalsIgnoreCase(host)
                                            || name.equalsIgnoreCase(
                                                    host.replaceFirst("^[^.]+\\.", "*.")));
        } catch (CertificateParsingException unreadable) {
            return false;
        }
    }

    private static Optional<InetAddress> literal(String host) {
        try {
            return Optional.of(InetAddress.ofLiteral(host));
        } catch (IllegalArgumentException isAName) {
            return Optional.empty();
        }
    }
}
