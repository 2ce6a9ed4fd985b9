// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.model;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The value of `cluster-announce-external`.
///
/// @param host a host name or a numeric address, without brackets
public record ExternalAddress(String host, int port) {
    private static final Pattern TEXT = Pattern.compile("(?:\\[([^]]+)]|([^:]+)):([0-9]{1,5})");
    private static final Pattern IP_V6 = Pattern.compile("[0-9a-fA-F:.]{2,45}");

    /// {@return the address, or null if a part is not valid}
    public static @Nullable ExternalAddress of(String host, int port) {
        boolean validHost = NodeAddress.validHostname(host) || IP_V6.matcher(host).matches();
        return validHost && port != 0 && NodeAddress.validPort(port)
                ? new ExternalAddress(host, port)
                : null;
    }

    /// {@return the address in `host:port` or `[IPv6]:port`, or null if the text is neither}
    public static @Nullable ExternalAddress parse(String text) {
        Matcher parts = TEXT.matcher(text);
        return parts.matches()
                ? of(parts.group(parts.group(1) == null ? 2 : 1), Integer.parseInt(parts.group(3)))
                : null;
    }
}
