// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.network;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Programs;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// OpenSSL judges what a list of ciphers means.
class CipherRulesTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "DEFAULT:!MEDIUM",
                "HIGH:!aNULL:!MD5:!RSA",
                "EECDH+AESGCM:EDH+AESGCM",
                "ALL:-AES:AES256",
                "ALL:!AES:AES256",
                "ECDHE+aRSA:+AES128:@STRENGTH",
                "ALL:!ECDSA:!SHA256",
                "ECDHE-RSA-AES256-GCM-SHA384,AES128-SHA"
            })
    void givenAList_whenRead_thenItAllowsThoseOfOurSuitesThatOpenSslAllows(String list)
            throws IOException {
        Process openssl = Programs.builder("openssl", "ciphers", "-stdname", list).start();
        String allowed = new String(openssl.getInputStream().readAllBytes(), UTF_8);

        assertThat(CipherRules.suites12(list))
                .hasSameElementsAs(
                        CipherRules.suites12("").stream().filter(allowed::contains).toList());
    }
}
