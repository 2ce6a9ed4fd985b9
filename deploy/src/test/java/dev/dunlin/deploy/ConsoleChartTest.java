// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class ConsoleChartTest {
    private static HelmTemplate helm() {
        return Chart.helm("default.yaml");
    }

    @Test
    void givenAHostAndTokens_whenRendered_thenAnIngressLeadsToTheConsole() {
        String manifests =
                helm().set("console.ingress.host", "db.example.com")
                        .set("console.ingress.tlsSecret", "db-tls")
                        .set("controlPlane.tokensSecret", "tokens")
                        .call();

        assertThat(manifests)
                .contains(
                        "kind: Ingress\n",
                        "secretName: \"db-tls\"",
                        "0.0.0.0:7080",
                        ".shop.svc,db.example.com",
                        "targetPort: console");
    }

    @Test
    void givenAnIngressWithoutTokens_whenRendered_thenItIsRefused() {
        assertThatThrownBy(() -> helm().set("console.ingress.host", "db.example.com").call())
                .hasMessageContaining("needs controlPlane.tokensSecret");
    }

    @Test
    void givenGrpcOnThePortOfTheConsole_whenRendered_thenTheConsoleTakesTheNext() {
        assertThat(helm().set("controlPlane.port", 7080).call()).contains("0.0.0.0:7081");
    }

    @Test
    void givenTheConsoleIsOff_whenRendered_thenNothingMentionsIt() {
        assertThat(helm().set("console.enabled", false).call())
                .doesNotContain("--console-", "name: console", "port: console");
    }
}
