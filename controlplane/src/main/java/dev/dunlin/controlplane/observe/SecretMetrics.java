// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.observe;

import dev.dunlin.base.secrets.TlsMaterial;
import dev.dunlin.controlplane.secrets.Renewals;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The metrics about certificates and the other files that are read again.
public final class SecretMetrics {
    private SecretMetrics() {}

    /// `grpc` and `nodes` are null where TLS is not used.
    public static void register(
            Gauges gauges,
            Renewals renewals,
            @Nullable Supplier<TlsMaterial> grpc,
            @Nullable Supplier<TlsMaterial> nodes) {
        gauges.single(
                "files_unusable",
                "Passwords, tokens or certificates whose files are broken, so that older ones or only the valid lines are in use.",
                renewals::unusable);
        gauges.series(
                "certificate_expiry_timestamp_seconds",
                "When a certificate of the control plane expires.",
                List.of("use"),
                out -> {
                    expiry(grpc, "grpc", out);
                    expiry(nodes, "nodes", out);
                });
    }

    private static void expiry(
            @Nullable Supplier<TlsMaterial> tls, String use, GaugeWithCallback.Callback out) {
        if (tls != null) {
            tls.get().chain().stream()
                    .mapToDouble(each -> (double) each.getNotAfter().toInstant().getEpochSecond())
                    .min()
                    .ifPresent(seconds -> out.call(seconds, use));
        }
    }
}
