// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.console;

import io.grpc.Attributes;
import io.grpc.MethodDescriptor;
import io.grpc.ServerStreamTracer;
import org.jspecify.annotations.Nullable;

/// Describes a call to the tracer that keeps the metrics.
final class TracedCall<Q, R> extends ServerStreamTracer.ServerCallInfo<Q, R> {
    private final MethodDescriptor<Q, R> method;
    private final Attributes attributes;

    TracedCall(MethodDescriptor<Q, R> method, Attributes attributes) {
        this.method = method;
        this.attributes = attributes;
    }

    @Override
    public MethodDescriptor<Q, R> getMethodDescriptor() {
        return method;
    }

    @Override
    public Attributes getAttributes() {
        return attributes;
    }

    @Override
    public @Nullable String getAuthority() {
        return null;
    }
}
