// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads, compares and prints hosts, without ever asking a resolver.
///
/// An IPv6 address has many spellings: Redis prints `::1`, and Java `0:0:0:0:0:0:0:1`. So compare only [#canonical] text.
public final class Hosts {
    /// Two or more groups that are zero, with the colons around them.
    private static final Pattern ZEROS = Pattern.compile("(?:^|:)(0(?::0)+)(?::|$)");

    private Hosts() {}

    /// {@return an IPv6 address in the form of RFC 5952, without brackets; any other text unchanged}
    public static String canonical(String host) {
        InetAddress address = host.indexOf(':') < 0 ? null : literal(host);
        if (address == null) {
            return host;
        }
        String bare = withoutBrackets(host);
        return text(address) + bare.substring(withoutScope(bare).length());
    }

    /// {@return the canonical text of an address} It has no scope, because `%eth0` means nothing on other machines.
    public static String text(InetAddress address) {
        String full = withoutScope(address.getHostAddress());
        if (!(address instanceof Inet6Address)) {
            return full;
        }
        return ZEROS.matcher(full)
                .results()
                .max(Comparator.comparingInt(run -> run.group(1).length()))
                .map(run -> full.substring(0, run.start()) + "::" + full.substring(run.end()))
                .orElse(full);
    }

    public static boolean isNumeric(String host) {
        return literal(host) != null;
    }

    /// {@return whether this is `localhost`, or a loopback address in any spelling}
    public static boolean isLoopback(String host) {
        InetAddress address = literal(host);
        return address == null ? host.equals("localhost") : address.isLoopbackAddress();
    }

    /// {@return the host in `HOST:PORT`, without brackets} Unlike [HostPort#parse], it checks nothing, so it also returns the path of a Unix
    /// socket's client.
    public static String of(String address) {
        return withoutBrackets(address.substring(0, Math.max(0, address.lastIndexOf(':'))));
    }

    /// {@return the host as it is written before a port or in a URL}
    public static String inBrackets(String host) {
        return host.indexOf(':') < 0 ? host : "[" + host + "]";
    }

    private static @Nullable InetAddress literal(String host) {
        try {
            return InetAddress.ofLiteral(withoutScope(withoutBrackets(host)));
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    private static String withoutBrackets(String host) {
        return host.startsWith("[") && host.endsWith("]")
                ? host.substring(1, host.length() - 1)
                : host;
    }

    private static String withoutScope(String host) {
        int scope = host.indexOf('%');
        return scope < 0 ? host : host.substring(0, scope);
    }
}
