// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.secrets.TlsFiles;
import dev.dunlin.testkit.Authority;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateNamesTest {
    @Test
    void givenACertificate_whenAskedForEachField_thenOnlyItsNamesCount(@TempDir Path dir)
            throws IOException {
        var issued =
                new Authority(dir)
                        .issue(
                                "shop,CN=admin",
                                "DNS:shop.example",
                                "URI:spiffe://a/shop",
                                "URI:urn:shop");
        X509Certificate certificate =
                new TlsFiles(issued.certificate(), issued.key(), "", issued.ca(), null)
                        .load()
                        .chain()
                        .getFirst();

        assertThat(CertificateNames.of(certificate, "cn")).containsExactly("shop,CN=admin");
        assertThat(CertificateNames.of(certificate, "uri"))
                .containsExactly("spiffe://a/shop", "urn:shop");
        assertThat(CertificateNames.of(certificate, "off")).isEmpty();
    }
}
