// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.observe;

import dev.dunlin.base.http.HttpPages;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// What the control plane's HTTP port says.
public record ControlPlanePages(PrometheusRegistry registry, BooleanSupplier ready)
        implements HttpPages.Source {
    @Override
    public Optional<String> whyNotLive() {
        return Optional.empty();
    }

    @Override
    public Optional<String> whyNotReady() {
        return ready.getAsBoolean() ? Optional.empty() : Optional.of("starting or stopping");
    }

    @Override
    public byte[] metrics() throws IOException {
        var text = new ByteArrayOutputStream();
        PrometheusTextFormatWriter.create().write(text, registry.scrape());
        return text.toByteArray();
    }
}
