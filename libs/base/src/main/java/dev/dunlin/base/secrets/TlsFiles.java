// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.secrets;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.util.io.pem.PemObject;
import org.jspecify.annotations.Nullable;

/// The PEM files of one end of a TLS connection.
///
/// @param certificate its own certificate, followed by those of intermediate CAs; null for a client
///     without a certificate
/// @param key the private key of that certificate; it may be in the same file
/// @param passphrase of the key; empty if the key is not encrypted
/// @param caFile certificates of the certificate authorities (CAs) that it trusts
/// @param caDirectory a directory with more of them; files without a certificate are skipped
public record TlsFiles(
        @Nullable Path certificate,
        @Nullable Path key,
        String passphrase,
        @Nullable Path caFile,
        @Nullable Path caDirectory) {
    private static final int CA_FILES_MAX = 4096;

    /// Reads and checks all files.
    ///
    /// @throws IOException naming the file and what is wrong with it
    public TlsMaterial load() throws IOException {
        if (certificate == null && key == null) {
            return new TlsMaterial(List.of(), null, authorities());
        }
        if (certificate == null || key == null) {
            throw new IOException("a certificate and its key must be given together");
        }
        List<X509Certificate> chain = someCertificates(certificate);
        X509Certificate own = chain.getFirst();
        try {
            own.checkValidity();
        } catch (CertificateExpiredException e) {
            throw new IOException(
                    "the certificate in "
                            + certificate
                            + " expired on "
                            + own.getNotAfter()
                            + "; renew it",
                    e);
        } catch (CertificateException e) {
            throw new IOException(
                    "the certificate in "
                            + certificate
                            + " is not valid before "
                            + own.getNotBefore()
                            + "; check this machine's clock",
                    e);
        }
        PrivateKey privateKey = PrivateKeys.read(key, passphrase);
        if (!PrivateKeys.belongsTo(privateKey, own)) {
            throw new IOException(
                    "the key in "
                            + key
                            + " does not belong to the first certificate in "
                            + certificate);
        }
        return new TlsMaterial(chain, privateKey, authorities());
    }

    private List<X509Certificate> authorities() throws IOException {
        Set<X509Certificate> all = new LinkedHashSet<>();
        if (caFile != null) {
            all.addAll(someCertificates(caFile));
        }
        if (caDirectory != null) {
            for (Path file : filesIn(caDirectory)) {
                all.addAll(certificates(file));
            }
            if (all.isEmpty()) {
                throw new IOException(
                        "no file in " + caDirectory + " has a certificate in PEM format");
            }
        }
        return List.copyOf(all);
    }

    private static List<Path> filesIn(Path directory) throws IOException {
        if (!Files.isDirectory(directory) || !Files.isReadable(directory)) {
            throw new IOException(directory + " is not a directory that can be read");
        }
        try (Stream<Path> entries = Files.list(directory)) {
            List<Path> files =
                    entries.filter(Files::isRegularFile)
                            .filter(Files::isReadable)
                            .limit(CA_FILES_MAX + 1)
                            .sorted()
                            .toList();
            if (files.size() > CA_FILES_MAX) {
                throw new IOException(directory + " has more than " + CA_FILES_MAX + " files");
            }
            return files;
        }
    }

    private static List<X509Certificate> someCertificates(Path file) throws IOException {
        List<X509Certificate> found = certificates(file);
        if (found.isEmpty()) {
            throw new IOException(file + " has no certificate in PEM format");
        }
        return found;
    }

    private static List<X509Certificate> certificates(Path file) throws IOException {
        List<X509Certificate> found = new ArrayList<>();
        for (PemObject block : PemFile.blocks(file, "CERTIFICATE")) {
            try {
                var encoded = new ByteArrayInputStream(block.getContent());
                found.add(
                        (X509Certificate)
                                CertificateFactory.getInstance("X.509")
                                        .generateCertificate(encoded));
            } catch (CertificateException e) {
                String problem =
                        hasExplicitCurve(block)
                                ? " has a certificate that is not supported: "
                                        + PrivateKeys.EXPLICIT_CURVE
                                : " has a damaged certificate: " + e.getMessage();
                throw new IOException(file + problem, e);
            }
        }
        return found;
    }

    private static boolean hasExplicitCurve(PemObject certificate) {
        try {
            var parsed = new X509CertificateHolder(certificate.getContent());
            return PrivateKeys.hasExplicitCurve(parsed.getSubjectPublicKeyInfo().getAlgorithm());
        } catch (IOException | RuntimeException damaged) {
            return false;
        }
    }

    /// Leaves out the passphrase.
    @Override
    public String toString() {
        return "certificate="
                + certificate
                + " key="
                + key
                + " ca_file="
                + caFile
                + " ca_dir="
                + caDirectory;
    }
}
