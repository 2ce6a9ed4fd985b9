// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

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

/// Finds the addresses of this machine that directives name. Looking up a name may take a while.
public final class Addresses {
    private Addresses() {}

    /// {@return the addresses to listen on}
    ///
    /// @param bind `*` stands for all IPv4 addresses and `::*` for all IPv6 addresses; one with `-` in front may be missing
    /// @throws IOException naming the entry that is not an address of this machine
    public static List<InetAddress> toListenOn(List<String> bind) throws IOException {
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
    public static InetAddress own(String directive, String name) throws IOException {
        try (var probe = new Socket()) {
            InetAddress address =
                    InetAddress.getByName(
                            switch (name) {
                                case "*" -> "0.0.0.0";
                                case "::*" -> "::";
                                default -> name;
                            });
            probe.bind(new InetSocketAddress(address, 0));
            return address;
        } catch (IOException e) {
            throw new IOException(
                    "%s: '%s' is not an address of this machine (%s); 'ip address' lists them"
                            .formatted(directive, name, e.getMessage()),
                    e);
        }
    }

    /// {@return whether a peer has come over the loopback interface}
    public static boolean isLocal(@Nullable SocketAddress peer) {
        return peer instanceof InetSocketAddress inet && inet.getAddress().isLoopbackAddress();
    }
}
