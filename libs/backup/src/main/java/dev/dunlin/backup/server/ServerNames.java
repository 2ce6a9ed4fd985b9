// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.server;

import dev.dunlin.base.cluster.HostPort;
import java.util.List;
import java.util.stream.Stream;

/// Which name the certificate of a server must have. A public CA signs for anyone, so its signature alone proves nothing.
public final class ServerNames {
    /// Only the CA is verified, as between nodes.
    public static final ServerNames ANY = new ServerNames(List.of(""));

    /// A seed must have its own name. A node that a seed has listed may also have the name of a seed, because some services list
    /// their shards by address.
    public static final ServerNames OF_ADDRESSES = new ServerNames(List.of());

    private final List<String> fixed;

    private ServerNames(List<String> fixed) {
        this.fixed = fixed;
    }

    /// {@return the rule that all servers have this name}
    public static ServerNames only(String name) {
        return new ServerNames(List.of(name));
    }

    /// {@return the names of which a server needs one, the likeliest first} An empty name stands for any.
    List<String> of(HostPort address, List<HostPort> seeds) {
        if (!fixed.isEmpty()) {
            return fixed;
        }
        return Stream.concat(
                        Stream.of(address),
                        seeds.contains(address) ? Stream.empty() : seeds.stream())
                .map(HostPort::host)
                .distinct()
                .toList();
    }
}
