// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import org.jspecify.annotations.Nullable;

/// Where a node listens for clients.
///
/// @param host a name or a numeric address; an IPv6 address is stored as [Hosts#canonical] spells it, so all its spellings are equal
/// @param port 1 to 65535
public record HostPort(String host, int port) implements Comparable<HostPort> {
    private static final int HOST_LENGTH_MAX = 255;

    /// Throws `IllegalArgumentException` for an empty host or an impossible port; use [#parse] for
    /// input from outside.
    public HostPort {
        if (host.isEmpty() || host.length() > HOST_LENGTH_MAX || port < 1 || port > 0xffff) {
            throw new IllegalArgumentException("not HOST:PORT: " + host + ":" + port);
        }
        host = Hosts.canonical(host);
    }

    /// {@return the address written as `HOST:PORT`, or null when the text is not one} The brackets of an IPv6 address are optional, because
    /// Redis omits them in CLUSTER NODES and in redirects.
    public static @Nullable HostPort parse(String text) {
        String host = Hosts.of(text);
        String digits = text.substring(text.lastIndexOf(':') + 1);
        if (host.isEmpty()
                || host.length() > HOST_LENGTH_MAX
                || host.chars().anyMatch(c -> c <= ' ' || c > '~' || "/@,[]".indexOf(c) >= 0)
                || (host.contains(":") && !Hosts.isNumeric(host))
                || digits.isEmpty()
                || digits.length() > 5
                || digits.chars().anyMatch(c -> c < '0' || c > '9')) {
            return null;
        }
        int port = Integer.parseInt(digits);
        return port < 1 || port > 0xffff ? null : new HostPort(host, port);
    }

    /// {@return the text of [#toString], also for a host or port that is not known}
    public static String text(String host, long port) {
        return Hosts.inBrackets(Hosts.canonical(host)) + ":" + port;
    }

    /// {@return the address as [#toString] spells it; other text, such as a node's id, unchanged}
    public static String canonical(String text) {
        HostPort address = parse(text);
        return address == null ? text : address.toString();
    }

    @Override
    public int compareTo(HostPort other) {
        int byHost = host.compareTo(other.host);
        return byHost != 0 ? byHost : Integer.compare(port, other.port);
    }

    @Override
    public String toString() {
        return Hosts.inBrackets(host) + ":" + port;
    }
}
