// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.secrets;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Authority;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateFactsTest {
    @TempDir Path temp;

    private CertificateFacts issue(String options, String... names) throws IOException {
        Authority.Issued issued = new Authority(temp).issueWith("node", options, names);
        return new CertificateFacts(
                new TlsFiles(issued.certificate(), issued.key(), "", issued.ca(), null).load());
    }

    @Test
    void givenAlternativeNames_whenCompared_thenTheyMatchAsInClients() throws IOException {
        CertificateFacts facts = issue("", "DNS:*.shop.example", "DNS:192.0.2.1", "IP:2001:db8::1");
        assertThat(List.of("A.Shop.example", "2001:db8::1")).allMatch(facts::names);
        assertThat(List.of("a.b.shop.example", "shop.example", "192.0.2.1", "node"))
                .noneMatch(facts::names);
    }

    @Test
    void givenACaThatExpiresFirst_whenAsked_thenItsTimeCounts() throws IOException {
        assertThat(Instant.ofEpochSecond(issue("-days 365").expirySeconds()))
                .isBefore(Instant.now().plus(Duration.ofDays(31)));
    }
}
