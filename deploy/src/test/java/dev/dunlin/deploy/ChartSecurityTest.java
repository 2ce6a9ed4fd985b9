// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.marcnuri.helm.DryRun;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Secret;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/// Which clusters get a password, and where secrets end up.
class ChartSecurityTest {
    private static final String PASSWORD = "/etc/secrets/password";
    private static final String AUTH = "orders-db-dunlin-auth";
    private static final String CONFIG_MAP = "/api/v1/namespaces/shop/configmaps/orders-db-dunlin";
    private static final Map<String, String> OLDER_RELEASE =
            Map.of(
                    CONFIG_MAP,
                    """
                    {"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"orders-db-dunlin"}}
                    """);

    private final HelmTemplate helm = Chart.helm("default.yaml");

    @Test
    void givenNoValues_whenInstalled_thenEachClusterGetsAPasswordAndABusSecretOfItsOwn()
            throws IOException {
        Map<String, String> files = nodeFiles(helm.call());

        assertThat(files).containsKey("/etc/secrets/bus-secret");
        assertThat(files.get(PASSWORD))
                .hasSize(40)
                .isNotEqualTo(files.get("/etc/secrets/bus-secret"))
                .isNotEqualTo(nodeFiles(helm.call()).get(PASSWORD));
    }

    @Test
    void givenAPasswordFromTheChart_whenUpgraded_thenNothingChangesAndTheSecretIsLeftAlone() {
        assertThat(helm.given(helm.render().stored()).render().objects())
                .isEqualTo(Chart.revision("default.yaml").render().objects())
                .noneMatch(Secret.class::isInstance);
        assertThat(helm.notes())
                .contains("get secret orders-db-dunlin-auth")
                .doesNotContain("ACTION", "WARNING");
    }

    @Test
    void givenAnotherKeyForThePassword_whenUpgraded_thenOnlyThatIsGenerated() {
        Chart installed = helm.render();

        Chart upgraded = helm.given(installed.stored()).set("auth.passwordKey", "new").render();

        assertThat(upgraded.named(Secret.class, AUTH).getData())
                .containsAllEntriesOf(installed.named(Secret.class, AUTH).getData())
                .containsKey("new");
    }

    @Test
    void givenAPasswordInStoredRevisions_whenUpgradedTwice_thenHelmDoesNotDeleteIt() {
        Chart chart = helm.render();
        Map<String, String> password = chart.named(Secret.class, AUTH).getData();
        chart.named(ConfigMap.class, "orders-db-dunlin")
                .getMetadata()
                .getAnnotations()
                .remove("dunlin.io/secret-hooks");

        for (int upgrade = 0; upgrade < 2; upgrade++) {
            chart = Chart.revision("default.yaml").given(chart.stored()).render();

            assertThat(chart.named(Secret.class, AUTH).getData()).isEqualTo(password);
            assertThat(chart.named(Secret.class, AUTH).getMetadata().getAnnotations())
                    .as("Flux must not undo a renewal")
                    .containsEntry("helm.toolkit.fluxcd.io/driftDetection", "disabled")
                    .containsEntry("helm.sh/resource-policy", "keep");
        }
    }

    @Test
    void givenAReleaseWithoutAPassword_whenUpgradedTwice_thenItsClientsStillGetInAndNotesWarn()
            throws IOException {
        String once = helm.given(OLDER_RELEASE).call();
        String twice = helm.given(Chart.strict(once).stored()).call();

        assertThat(twice)
                .isEqualTo(once)
                .contains("protected-mode no")
                .doesNotContain("/etc/secrets", "--protected-mode");
        assertThat(helm.notes()).contains("there is no password").doesNotContain("ACTION");
    }

    @Test
    void givenARunningCluster_whenItGetsAPassword_thenOldPodsCanStillStartAndNotesSayWhatToDo()
            throws IOException {
        Map<String, String> before = nodeFiles(helm.given(OLDER_RELEASE).call());

        assertThat(nodeFiles(helm.set("auth.enabled", true).call()))
                .containsAllEntriesOf(before)
                .containsKey(PASSWORD);
        assertThat(helm.notes()).contains("ACTION NEEDED", "delete pod");
    }

    @Test
    void givenNoKubernetesToAsk_whenRendered_thenTheUserMustChooseASecretOrNoPassword()
            throws IOException {
        helm.set("topology.hostAntiAffinity", "balanced");
        for (Object enabled : List.of("auto", true)) {
            assertThatThrownBy(() -> helm.set("auth.enabled", enabled).notes(DryRun.CLIENT))
                    .hasMessageContaining("For a new release, set auth.existingSecret")
                    .hasMessageContaining("set auth.enabled=false, which keeps it as it is");
        }
        assertThat(helm.set("auth.enabled", false).notes(DryRun.CLIENT))
                .contains("there is no password");

        helm.set("auth.enabled", "auto");
        helm.set("auth.existingSecret", "login");

        assertThat(helm.notes(DryRun.CLIENT))
                .contains("get secret login")
                .doesNotContain("WARNING");
        assertThat(helm.render().all(Secret.class)).isEmpty();
    }

    @Test
    void givenPasswordsAmongTheDirectives_whenRendered_thenOnlyASecretHasThem() throws IOException {
        String manifests =
                helm.set("cluster.config.requirepass", "planted")
                        .set("cluster.config.masterauth", "planted")
                        .call();

        assertThat(manifests).doesNotContain("planted");
        assertThat(nodeFiles(manifests))
                .doesNotContainKey(PASSWORD)
                .containsEntry(
                        "/etc/secrets/secret.conf", "\nmasterauth planted\nrequirepass planted");
    }

    @Test
    void givenAnIssuer_whenRendered_thenPodsMountWhatCertManagerWillWrite() throws IOException {
        Chart chart =
                helm.set("tls.enabled", true)
                        .set("tls.certManager.issuerRef.name", "ours")
                        .render();
        JsonNode spec = chart.custom("Certificate").path("spec");
        String secret = spec.path("secretName").asString();
        var written =
                new Volumes(
                        chart,
                        Map.of(
                                secret + "/tls.crt",
                                "a",
                                secret + "/tls.key",
                                "b",
                                secret + "/ca.crt",
                                "c"));

        assertThat(written.files(Chart.pod(chart.shards().getFirst())))
                .containsValues("a", "b", "c");
        assertThat(spec.path("dnsNames"))
                .map(JsonNode::asString)
                .contains("*.shop.svc.cluster.local");
        assertThat(spec.path("usages"))
                .map(JsonNode::asString)
                .contains("server auth", "client auth");
    }

    @Test
    void givenTlsAlone_whenInstalledAndUpgraded_thenOneCertificateIsGeneratedForAllPods()
            throws IOException, GeneralSecurityException {
        String installed = helm.set("tls.enabled", true).call();
        Map<String, String> files = nodeFiles(installed);
        X509Certificate certificate = certificate(files, "tls.crt");

        certificate.verify(certificate(files, "ca.crt").getPublicKey());
        assertThat(certificate.getSubjectAlternativeNames())
                .contains(List.of(2, "*.shop.svc.cluster.local"), List.of(2, "orders-db-dunlin"));
        assertThat(certificate.getExtendedKeyUsage())
                .as("server and client")
                .containsExactlyInAnyOrder("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");
        assertThat(helm.given(Chart.strict(installed).stored()).render().all(Secret.class))
                .isEmpty();
    }

    @Test
    void givenACertificateThatCouldNotStay_whenItWouldBeGenerated_thenThatIsRefused() {
        helm.set("tls.enabled", true).set("auth.existingSecret", "login");

        assertThatThrownBy(helm.given(Chart.rendered("secure.yaml").stored())::call)
                .hasMessageContaining("the release already has another one");
        assertThatThrownBy(helm.withoutLookups()::call)
                .hasMessageContaining("would get a new one each time");
        helm.given(Map.of()).set("external.enabled", true).set("external.host", "example.com");
        assertThatThrownBy(helm::call).hasMessageContaining("when the external names change");
    }

    @ParameterizedTest
    @CsvSource({
        "auth.enabled, false, lets everybody in",
        "cluster.config.requirepass, x, conflicts with the Secret login",
        "cluster.config.user, x, must hold all users",
        "cluster.config.tls-auth-clients, no, follows from the values under tls",
        "tls.enabled, false, set tls.enabled=true",
        "tls.existingSecret, null, need a CA of your own",
        "tls.certManager.issuerRef.name, ours, one source of certificates",
        "tls.clientCertificates, yes, schema",
        "auth.password, x, schema",
        "metrics.serviceMonitor.enabled, false, set metrics.serviceMonitor.enabled=true"
    })
    void givenAValueThatWouldBeIgnored_whenRendered_thenItIsRefused(
            String name, String value, String message) {
        assertThatThrownBy(() -> Chart.helm("secure.yaml").set(name, value).call())
                .hasMessageContaining(message);
    }

    private static X509Certificate certificate(Map<String, String> files, String name)
            throws GeneralSecurityException {
        byte[] pem = requireNonNull(files.get("/etc/secrets/" + name)).getBytes(US_ASCII);
        return (X509Certificate)
                CertificateFactory.getInstance("X.509")
                        .generateCertificate(new ByteArrayInputStream(pem));
    }

    private static Map<String, String> nodeFiles(String manifests) throws IOException {
        Chart chart = Chart.strict(manifests);
        return new Volumes(chart, Map.of()).files(Chart.pod(chart.shards().getFirst()));
    }
}
