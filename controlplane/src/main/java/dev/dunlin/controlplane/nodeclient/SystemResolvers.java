// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import dev.dunlin.base.names.HostNames;
import dev.dunlin.base.names.NamedSockets;
import io.netty.resolver.AbstractAddressResolver;
import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/// Makes Lettuce ask this machine's resolver for each connection, without blocking its threads. Its default resolver reads /etc/hosts only
/// once, and has a cache of its own. Lettuce uses only one address of a name, so it gets one that accepts connections.
final class SystemResolvers extends AddressResolverGroup<InetSocketAddress> {
    /// For trying the addresses of one name.
    static final Duration TRIAL_TIMEOUT = Duration.ofSeconds(2);

    private final HostNames names;
    private final int timeoutMs;

    SystemResolvers() {
        this(HostNames.SYSTEM, TRIAL_TIMEOUT);
    }

    SystemResolvers(HostNames names, Duration timeout) {
        this.names = names;
        timeoutMs = (int) timeout.toMillis();
    }

    @Override
    protected AddressResolver<InetSocketAddress> newResolver(EventExecutor executor) {
        return new AbstractAddressResolver<>(executor, InetSocketAddress.class) {
            @Override
            protected boolean doIsResolved(InetSocketAddress address) {
                return !address.isUnresolved();
            }

            @Override
            protected void doResolve(InetSocketAddress name, Promise<InetSocketAddress> promise) {
                var _ =
                        names.lookUp(name.getHostString())
                                .thenAccept(found -> choose(found, name.getPort(), promise))
                                .exceptionally(failure -> {
                                    promise.tryFailure(failure);
                                    return null;
                                });
            }

            @Override
            protected void doResolveAll(
                    InetSocketAddress name, Promise<List<InetSocketAddress>> promise) {
                var _ =
                        names.lookUp(name.getHostString())
                                .thenApply(found ->
                                        found.stream()
                                                .map(ip ->
                                                        new InetSocketAddress(ip, name.getPort()))
                                                .toList())
                                .thenApply(promise::trySuccess)
                                .exceptionally(promise::tryFailure);
            }
        };
    }

    private void choose(List<InetAddress> found, int port, Promise<InetSocketAddress> promise) {
        Runnable choice =
                () -> {
                    try {
                        promise.trySuccess(
                                new InetSocketAddress(
                                        NamedSockets.choose(found, port, timeoutMs), port));
                    } catch (IOException e) {
                        promise.tryFailure(e);
                    }
                };
        if (found.size() == 1) {
            choice.run();
        } else {
            Thread.ofVirtual().name("address-trial").start(choice);
        }
    }
}
