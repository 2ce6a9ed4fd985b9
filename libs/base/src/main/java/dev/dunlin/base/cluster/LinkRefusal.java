// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Bus links that a node has opened to one address, and that were refused one after the other. INFO lists them.
///
/// @param peer with the port of the cluster bus
/// @param ageMs since the last one
public record LinkRefusal(HostPort peer, Reason reason, long count, long ageMs) {
    /// A number follows.
    public static final String FIELD = "bus_refusal_";

    /// A node that crashes or starts may close one or two links too.
    public static final int LASTING_COUNT = 3;

    /// Why a link has ended before its first message. The names appear in INFO.
    public enum Reason {
        OWN_CERTIFICATE(
                "the peer does not accept this node's certificate",
                "the certificate must be valid, allow client and server authentication, and come from a CA that all nodes trust"),
        PEER_CERTIFICATE(
                "this node does not accept the peer's certificate", OWN_CERTIFICATE.advice),
        TLS(
                "the TLS handshake fails",
                "compare tls-cluster, tls-protocols and the ciphers of the nodes"),
        SECRET(
                "the two have no bus secret in common",
                "give all nodes the same cluster-bus-secret-file; they read it every second"),
        CLOSED(
                "the peer closes the link without an answer",
                "compare cluster-bus-secret-file, tls-cluster, the certificates, protected-mode and cluster-bus-port-protected-mode of the nodes");

        private final String text;
        private final String advice;

        Reason(String text, String advice) {
            this.text = text;
            this.advice = advice;
        }

        public String text() {
            return text;
        }

        public String advice() {
            return advice;
        }
    }

    /// {@return those in a node's INFO that are no accident} Fields that cannot be read are left out.
    public static List<LinkRefusal> lasting(Map<String, String> info) {
        var found = new ArrayList<LinkRefusal>();
        for (int i = 0; info.containsKey(FIELD + i); i++) {
            Map<String, String> parts = new HashMap<>();
            Stream.of(info.getOrDefault(FIELD + i, "").split(",", -1))
                    .map(pair -> pair.split("=", 2))
                    .filter(pair -> pair.length == 2)
                    .forEach(pair -> parts.put(pair[0], pair[1]));
            HostPort peer = HostPort.parse(parts.getOrDefault("addr", ""));
            long count = Info.number(parts, "count", 0);
            Reason reason =
                    Stream.of(Reason.values())
                            .filter(each -> each.name().equals(parts.get("cause")))
                            .findAny()
                            .orElse(Reason.CLOSED);
            if (peer != null && count >= LASTING_COUNT) {
                found.add(new LinkRefusal(peer, reason, count, Info.number(parts, "age_ms", 0)));
            }
        }
        return found;
    }

    public String encode() {
        return "addr=" + peer + ",cause=" + reason + ",count=" + count + ",age_ms=" + ageMs;
    }
}
