// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.console;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.NetUtil;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/// Refuses requests that another web site has made a browser send. Such a request may need no token, because it comes from the user's own machine or
/// carries the user's certificate.
///
/// @param hosts the allowed names besides `localhost` and IP addresses
record RequestRules(Set<String> hosts, boolean tls) {
    private static final Pattern AUTHORITY =
            Pattern.compile("(\\[[0-9a-f:.]+]|[^:\\[\\]]+)(:\\d{1,5})?");

    /// {@return whether the `Host` header is allowed} With DNS rebinding, a foreign site's name leads here, and the browser sends that name.
    boolean allowsHost(HttpHeaders headers) {
        var authority = AUTHORITY.matcher(lower(headers, "host"));
        if (headers.getAll("host").size() != 1 || !authority.matches()) {
            return false;
        }
        String name = authority.group(1);
        return name.equals("localhost")
                || NetUtil.isValidIpV4Address(name)
                || NetUtil.isValidIpV6Address(name)
                || hosts.contains(name);
    }

    /// {@return whether the request comes from the console's own page, or from a program that is not a browser}
    boolean allowsOrigin(HttpHeaders headers) {
        String origin = lower(headers, "origin");
        String site = lower(headers, "sec-fetch-site");
        String host = lower(headers, "host");
        // A proxy may have ended TLS, so a plain port accepts both schemes.
        boolean own = origin.equals("https://" + host) || (!tls && origin.equals("http://" + host));
        return (origin.isEmpty() || own) && (site.isEmpty() || site.equals("same-origin"));
    }

    /// {@return whether the body is declared as JSON} A form cannot send that type, and a foreign script needs a permission that is never given.
    static boolean isJson(HttpHeaders headers) {
        return lower(headers, "content-type").split(";", 2)[0].strip().equals("application/json");
    }

    private static String lower(HttpHeaders headers, String name) {
        return headers.get(name, "").toLowerCase(Locale.ROOT);
    }
}
