// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.secrets;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/// What [TlsFiles] held when they were read. Two of these are equal if nothing in the files has
/// changed.
///
/// @param chain the own certificate first; empty for a client without a certificate
/// @param key null exactly if `chain` is empty
/// @param authorities empty if no file names any
public record TlsMaterial(
        List<X509Certificate> chain, @Nullable PrivateKey key, List<X509Certificate> authorities) {
    public TlsMaterial {
        chain = List.copyOf(chain);
        authorities = List.copyOf(authorities);
    }

    /// {@return the key managers that present the certificate to a peer}
    public KeyManagerFactory keyManagers() {
        try {
            KeyStore store = emptyStore();
            if (key != null) {
                store.setKeyEntry("own", key, new char[0], chain.toArray(X509Certificate[]::new));
            }
            var factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            factory.init(store, new char[0]);
            return factory;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("the JDK refuses a key that it has read", e);
        }
    }

    /// {@return the trust managers that verify a peer's certificate} Without CAs it trusts those of
    /// the JDK.
    public TrustManagerFactory trustManagers() {
        try {
            KeyStore store = emptyStore();
            for (int i = 0; i < authorities.size(); i++) {
                store.setCertificateEntry("authority-" + i, authorities.get(i));
            }
            var factory =
                    TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(authorities.isEmpty() ? null : store);
            return factory;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("the JDK refuses a certificate that it has read", e);
        }
    }

    /// {@return a context for the JDK's own sockets}
    public SSLContext context() {
        try {
            var context = SSLContext.getInstance("TLS");
            context.init(keyManagers().getKeyManagers(), trustManagers().getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the JDK has no TLS", e);
        }
    }

    /// The store never leaves memory. One of type PKCS12 would spend 10,000 rounds of hashing on
    /// each key.
    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        var store = KeyStore.getInstance("JKS");
        store.load(null, null);
        return store;
    }

    /// Describes the certificate for the log, and leaves out the key.
    @Override
    public String toString() {
        String trusted = "authorities=" + authorities.size();
        if (chain.isEmpty()) {
            return trusted;
        }
        X509Certificate own = chain.getFirst();
        return "subject=\"%s\" serial=%X expires=\"%s\" %s"
                .formatted(
                        own.getSubjectX500Principal(),
                        own.getSerialNumber(),
                        own.getNotAfter(),
                        trusted);
    }
}
