// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import dev.dunlin.base.names.HostNames;
import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.InetNameResolver;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Function;

/// Makes Lettuce ask this machine's resolver for each connection, without blocking its threads. Its default resolver reads /etc/hosts only
/// once, and has a cache of its own.
final class SystemResolvers extends AddressResolverGroup<InetSocketAddress> {
    @Override
    protected AddressResolver<InetSocketAddress> newResolver(EventExecutor executor) {
        return new InetNameResolver(executor) {
            @Override
            protected void doResolve(String host, Promise<InetAddress> promise) {
                lookUp(host, promise, List::getFirst);
            }

            @Override
            protected void doResolveAll(String host, Promise<List<InetAddress>> promise) {
                lookUp(host, promise, Function.identity());
            }
        }.asAddressResolver();
    }

    private static <T> void lookUp(
            String host, Promise<T> promise, Function<List<InetAddress>, T> choice) {
        var _ =
                HostNames.SYSTEM
                        .lookUp(host)
                        .thenApply(choice)
                        .thenApply(promise::trySuccess)
                        .exceptionally(promise::tryFailure);
    }
}
