// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import org.jspecify.annotations.Nullable;

/// Counts calls by how they ended, and measures those that are not watches.
///
/// Thread: any.
public final class CallMetrics extends ServerStreamTracer.Factory {
    private final Counter calls;
    private final Histogram durations;

    public CallMetrics(PrometheusRegistry registry) {
        calls =
                Counter.builder()
                        .name("dunlin_controlplane_calls_total")
                        .help("gRPC calls that have ended.")
                        .labelNames("method", "code")
                        .withoutExemplars()
                        .register(registry);
        durations =
                Histogram.builder()
                        .name("dunlin_controlplane_call_duration_seconds")
                        .help("Duration of gRPC calls, excluding watches.")
                        .labelNames("method")
                        .classicOnly()
                        .withoutExemplars()
                        .register(registry);
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String fullMethodName, Metadata headers) {
        return new Tracer();
    }

    private final class Tracer extends ServerStreamTracer {
        private final long startNs = System.nanoTime();

        /// Stays null for a method that does not exist, so that callers cannot make up labels.
        private volatile @Nullable MethodDescriptor<?, ?> method;

        @Override
        public void serverCallStarted(ServerCallInfo<?, ?> call) {
            method = call.getMethodDescriptor();
        }

        @Override
        public void streamClosed(Status status) {
            var called = method;
            String name = called == null ? "unknown" : CallInfo.shortName(called);
            calls.labelValues(name, status.getCode().name()).inc();
            if (called != null && called.getType().serverSendsOneMessage()) {
                durations.labelValues(name).observe((System.nanoTime() - startNs) / 1e9);
            }
        }
    }
}
