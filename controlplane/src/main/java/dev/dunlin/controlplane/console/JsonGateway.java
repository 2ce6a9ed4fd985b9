// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Metadata;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.FullHttpRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Offers every method of the gRPC API as `POST /api/v1/SERVICE/METHOD`.
///
/// Thread: any.
public final class JsonGateway {
    static final String PATH = "/api/v1/";

    private static final String PACKAGE = "dunlin.controlplane.v1.";
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
    private final Executor executor;
    private final ServerStreamTracer.@Nullable Factory metrics;

    /// @param services with the interceptors that check roles and write the audit lines
    /// @param metrics null if calls are not counted
    public JsonGateway(
            List<ServerServiceDefinition> services,
            Executor executor,
            ServerStreamTracer.@Nullable Factory metrics) {
        this.executor = executor;
        this.metrics = metrics;
        for (var service : services) {
            for (var method : service.getMethods()) {
                String name = method.getMethodDescriptor().getFullMethodName();
                if (name.startsWith(PACKAGE)
                        && method.getMethodDescriptor().getType().clientSendsOneMessage()) {
                    methods.put(PATH + name.substring(PACKAGE.length()), method);
                }
            }
        }
    }

    /// {@return the call, which has started; null if there is no such method}
    @Nullable GatewayCall<?, ?> start(String path, FullHttpRequest request, Channel channel) {
        ServerMethodDefinition<?, ?> method = methods.get(path);
        if (method == null) {
            return null;
        }
        var headers = new Metadata();
        request.headers()
                .getAll("authorization")
                .forEach(value -> headers.put(AUTHORIZATION, value));
        ServerStreamTracer tracer =
                metrics == null
                        ? new ServerStreamTracer() {}
                        : metrics.newServerStreamTracer(
                                method.getMethodDescriptor().getFullMethodName(), headers);
        var call = new GatewayCall<>(method, channel, executor, tracer);
        call.start(headers, request.content().toString(UTF_8));
        return call;
    }
}
