// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.store;

import dev.dunlin.base.secrets.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.X509TrustManager;

/// Trusts the certificate authorities that a file has at the time of each handshake.
///
/// Thread: any.
final class RenewedTrust implements X509TrustManager {
    private final Path file;

    /// Throws if the file cannot be used now.
    RenewedTrust(Path file) throws IOException {
        this.file = file;
        var _ = load();
    }

    private X509TrustManager load() throws IOException {
        return (X509TrustManager)
                new TlsFiles(null, null, "", file, null)
                        .load()
                        .trustManagers()
                        .getTrustManagers()[0];
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        try {
            load().checkServerTrusted(chain, type);
        } catch (IOException e) {
            throw new CertificateException(e.getMessage(), e);
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        throw new CertificateException("only servers are trusted");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
