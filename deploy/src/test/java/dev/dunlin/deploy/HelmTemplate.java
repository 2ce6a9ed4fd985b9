// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import com.marcnuri.helm.DryRun;
import com.marcnuri.helm.Helm;
import com.marcnuri.helm.InstallCommand;
import com.marcnuri.helm.TemplateCommand;
import dev.dunlin.testkit.Io;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/// Renders a chart against a fake Kubernetes.
///
/// The chart uses `lookup`, so the library's template command asks the cluster that KUBECONFIG names. KUBECONFIG
/// must therefore be the file that is written here. The POM makes sure of it; otherwise nothing is rendered.
final class HelmTemplate {
    private static final String NOTES = "\nNOTES:\n";

    private final TemplateCommand template;
    private final InstallCommand install;
    private Map<String, String> objects = Map.of();

    HelmTemplate(Path chart, String release, String namespace) {
        template = new Helm(chart).template().withNamespace(namespace).withKubeVersion("1.31.0");
        install =
                new Helm(chart)
                        .install()
                        .withNamespace(namespace)
                        .withKubeVersion("1.31.0")
                        .dryRun()
                        .clientOnly();
        withName(release);
    }

    HelmTemplate withName(String release) {
        template.withName(release);
        install.withName(release);
        return this;
    }

    HelmTemplate withValuesFile(Path file) {
        template.withValuesFile(file);
        install.withValuesFile(file);
        return this;
    }

    HelmTemplate set(String key, Object value) {
        template.set(key, value);
        install.set(key, value);
        return this;
    }

    /// Makes these objects exist in Kubernetes before the chart is rendered.
    ///
    /// @param json objects by the path at which the API has them
    HelmTemplate given(Map<String, String> json) {
        objects = json;
        return this;
    }

    /// Makes each lookup find nothing, not even an empty list, as with Argo CD.
    HelmTemplate withoutLookups() {
        return given(Map.of("/api/v1/namespaces/shop/configmaps", FakeKubernetes.ABSENT));
    }

    /// The same, with the values that the chart then asks of every new release.
    HelmTemplate asArgoCd() {
        return withoutLookups()
                .set("auth.existingSecret", "login")
                .set("topology.hostAntiAffinity", "balanced");
    }

    /// {@return all objects as YAML, except those of hooks}
    String call() {
        String ours = Path.of("target/kubeconfig").toAbsolutePath().toString();
        if (!ours.equals(System.getenv("KUBECONFIG"))) {
            throw new IllegalStateException("start this test with KUBECONFIG=" + ours);
        }
        try (var kubernetes = new FakeKubernetes(objects)) {
            Files.writeString(Path.of(ours), kubernetes.config());
            return template.call();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// {@return the same as objects}
    Chart render() {
        return Io.get(() -> Chart.strict(call()));
    }

    /// {@return the notes that Helm prints after an installation}
    String notes() {
        return notes(DryRun.SERVER);
    }

    /// @param where `CLIENT` renders without asking Kubernetes, as Argo CD does
    String notes(DryRun where) {
        try (var kubernetes = new FakeKubernetes(objects)) {
            String output =
                    install.withDryRunOption(where)
                            .withKubeConfigContents(kubernetes.config())
                            .call()
                            .getOutput();
            return output.substring(output.indexOf(NOTES) + NOTES.length());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
