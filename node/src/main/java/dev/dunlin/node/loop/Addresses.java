// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.Map;
import dev.dunlin.base.cluster.Hosts;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds the addresses of this machine that directives name.
///
/// Names are looked up only by [#lookUp], before the node's loop needs them, because CONFIG SET must not make the loop wait for DNS.
public final class Addresses {
    private static final Map<String, String> WILDCARDS = Map.of("*", "0.0.0.0", "::*", "::");

    private final Map<String, InetAddress> named = new HashMap<>(Map.of("localhost", InetAddress.getLoopbackAddress()));

    private Addresses() {}

    /// {@return an instance that knows the names among these entries, besides `localhost`} It blocks, so the loop must not call it.
    public static Addresses lookUp(List<String> entries) {
        var addresses = new Addresses();
        for (String entry : entries) {
            String name = entry.startsWith("-") ? entry.substring(1) : entry;
            try {
                addresses.named.put(name, InetAddress.getByName(WILDCARDS.getOrDefault(name, name)));
            } catch (UnknownHostException _) {
                // Reported when the entry is used, unless it is optional.
            }
        }
        return addresses;
    }

    /// {@return the addresses to listen on}
    ///
    /// @param bind `*` stands for all IPv4 addresses and `::*` for all IPv6 addresses; one with `-` in front may be missing
    /// @throws IOException naming the entry that is not an address of this machine
    public List<InetAddress> toListenOn(List<String> bind) throws IOException {
        Set<InetAddress> all = new LinkedHashSet<>();
        for (String entry : bind) {
            if (entry.startsWith("#")) {
                throw new IOException(
                        "bind: '"
                                + entry
                                + "' is not an address; a comment needs a line of its own");
            }
            boolean optional = entry.startsWith("-");
            try {
                all.add(own("bind", optional ? entry.substring(1) : entry));
            } catch (IOException missing) {
                if (!optional) {
                    throw missing;
                }
            }
        }
        // A socket for all IPv4 addresses takes the port for IPv6 as well.
        return all.stream()
                .filter(address -> address instanceof Inet4Address && address.isAnyLocalAddress())
                .findAny()
                .map(List::of)
                .orElse(List.copyOf(all));
    }

    /// {@return the address of `name`}
    ///
    /// @throws IOException if it is not one of this machine
    public InetAddress own(String directive, String name) throws IOException {
        try (var probe = new Socket()) {
            InetAddress address = find(WILDCARDS.getOrDefault(name, name));
            probe.bind(new InetSocketAddress(address, 0));
            return address;
        } catch (IOException e) {
            throw new IOException(
                    "%s: '%s' is not an address of this machine (%s); 'ip address' lists them"
                            .formatted(directive, name, e.getMessage()),
                    e);
        }
    }

    private InetAddress find(String host) throws UnknownHostException {
        InetAddress address = Hosts.isNumeric(host) ? InetAddress.getByName(host) : named.get(host);
        if (address == null) {
            throw new UnknownHostException("unknown host; names are looked up only when the node starts");
        }
        return address;
    }

    /// {@return whether a peer has come over the loopback interface}
    public static boolean isLocal(@Nullable SocketAddress peer) {
        return peer instanceof InetSocketAddress inet && inet.getAddress().isLoopbackAddress();
    }
}
