// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.transport;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolver.LookupPolicy;
import java.net.spi.InetAddressResolverProvider;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The machine's own resolver, without the cache that the JVM puts in front of it.
///
/// The JVM caches an address for 30 seconds and a failure for ten (`networkaddress.cache.ttl`), and
/// reads that setting only once per process. When a node has just moved, a look-up would keep
/// returning its old address. The JVM passes its built-in resolver to a registered provider. This
/// class is registered as one to get hold of that resolver, and returns it unchanged, so all other
/// look-ups in the process work as before.
///
/// Thread: any.
public final class SystemNames extends InetAddressResolverProvider {
    private static final LookupPolicy ALL =
            LookupPolicy.of(LookupPolicy.IPV4 | LookupPolicy.IPV6 | LookupPolicy.IPV4_FIRST);

    /// Static because the JVM has only one resolver. Null until the first name is looked up, and
    /// permanently when the JVM was given another provider or a hosts file.
    private static volatile @Nullable InetAddressResolver builtin;

    /// {@return the addresses of `name` now; waits for as long as the machine's resolver does}
    static List<InetAddress> lookUp(String name) throws UnknownHostException {
        InetAddressResolver resolver = builtin;
        // The first look-up of the process makes the JVM load this provider.
        // The cache is still empty then.
        return resolver == null
                ? List.of(InetAddress.getAllByName(name))
                : resolver.lookupByName(name, ALL).toList();
    }

    @Override
    public InetAddressResolver get(Configuration configuration) {
        InetAddressResolver resolver = configuration.builtinResolver();
        builtin = resolver;
        return resolver;
    }

    @Override
    public String name() {
        return "dunlin";
    }
}
