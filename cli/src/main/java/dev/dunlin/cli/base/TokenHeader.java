// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.base;

import io.grpc.Attributes;
import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Adds the token to each call. It chooses the token anew whenever gRPC has reconnected, because another program may have taken the port.
///
/// Thread: any.
final class TokenHeader extends CallCredentials implements ClientInterceptor {
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private record Choice(Attributes connection, String token) {}

    private final Function<Attributes, String> choose;
    private volatile @Nullable Choice latest;

    /// @param choose gives the token for an established connection, or an empty string; it may block
    TokenHeader(Function<Attributes, String> choose) {
        this.choose = choose;
    }

    /// {@return the token of the latest call; empty for none}
    String latest() {
        Choice choice = latest;
        return choice == null ? "" : choice.token();
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
            MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return next.newCall(method, options.withCallCredentials(this));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // A later connection may have the same addresses.
    public void applyRequestMetadata(RequestInfo call, Executor executor, MetadataApplier applier) {
        Attributes connection = call.getTransportAttrs();
        Choice known = latest;
        if (known != null && known.connection() == connection) {
            applier.apply(headers(known.token()));
            return;
        }
        Thread.startVirtualThread(() -> {
            try {
                String token = choose.apply(connection);
                latest = new Choice(connection, token);
                applier.apply(headers(token));
            } catch (RuntimeException e) {
                applier.fail(Status.UNKNOWN.withDescription(e.getMessage()).withCause(e));
            }
        });
    }

    private static Metadata headers(String token) {
        var headers = new Metadata();
        if (!token.isEmpty()) {
            headers.put(AUTHORIZATION, "Bearer " + token);
        }
        return headers;
    }
}
