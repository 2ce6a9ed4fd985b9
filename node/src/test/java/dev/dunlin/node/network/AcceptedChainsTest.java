// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.node.server.TlsServers;
import dev.dunlin.testkit.Authority;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SystemTest
class AcceptedChainsTest {
    @TempDir private Path dir;
    private AcceptedChains chains;
    private X509Certificate[] chain;
    private long unixMs;

    @BeforeEach
    void trustOneAuthority() throws IOException {
        var material = TlsServers.files(new Authority(dir.resolve("ca")).issue("client")).load();
        chain = material.chain().toArray(X509Certificate[]::new);
        var jdk = (X509ExtendedTrustManager) material.trustManagers().getTrustManagers()[0];
        chains = new AcceptedChains(jdk, () -> unixMs);
    }

    @Test
    void givenAnAcceptedChain_whenAMinutePassesOrTheClockIsSetBack_thenItIsCheckedAgain()
            throws Exception {
        assertThat(isRememberedAt(1000)).isFalse();
        check(chain);

        assertThat(isRememberedAt(1001)).isTrue();
        assertThat(isRememberedAt(999)).isFalse();
        assertThat(isRememberedAt(1000 + AcceptedChains.KEEP_MS)).isFalse();
    }

    @Test
    void givenAnAcceptedChain_whenItExpires_thenItIsCheckedAgain() throws Exception {
        long expiryMs = chain[0].getNotAfter().toInstant().toEpochMilli();
        unixMs = expiryMs - 10;
        check(chain);

        assertThat(isRememberedAt(expiryMs - 1)).isTrue();
        assertThat(isRememberedAt(expiryMs)).isFalse();
    }

    @Test
    void givenAnAcceptedChain_whenAnotherHasTheSameNames_thenThatIsRefusedEachTime()
            throws Exception {
        check(chain);
        var other = TlsServers.files(new Authority(dir.resolve("other/ca")).issue("client")).load();

        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> check(other.chain().getFirst()))
                    .isInstanceOf(CertificateException.class);
        }
    }

    @SuppressWarnings("NullAway") // The JDK needs no engine.
    private void check(X509Certificate... presented) throws CertificateException {
        chains.checkClientTrusted(presented, "EC", (SSLEngine) null);
    }

    /// The JDK refuses every chain for an engine that is in no handshake.
    private boolean isRememberedAt(long atMs) throws Exception {
        unixMs = atMs;
        try {
            chains.checkClientTrusted(chain, "EC", SSLContext.getDefault().createSSLEngine());
            return true;
        } catch (CertificateException askedTheJdk) {
            return false;
        }
    }
}
