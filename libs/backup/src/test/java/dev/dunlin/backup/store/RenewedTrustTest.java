// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.store;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.testkit.Authority;
import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RenewedTrustTest {
    @Test
    void givenAServerOfANewAuthority_whenTheBundleIsRenewed_thenItIsTrusted(
            @TempDir Path first, @TempDir Path second) throws Exception {
        Path bundle = new Authority(first).certificate();
        Authority.Issued server = new Authority(second).issue("store");
        var pem = new ByteArrayInputStream(Files.readAllBytes(server.certificate()));
        X509Certificate[] chain = {
            (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(pem)
        };
        var trust = new RenewedTrust(bundle);
        assertThatThrownBy(() -> trust.checkServerTrusted(chain, "UNKNOWN"))
                .isInstanceOf(CertificateException.class);

        Files.copy(server.ca(), bundle, StandardCopyOption.REPLACE_EXISTING);

        trust.checkServerTrusted(chain, "UNKNOWN");
    }
}
