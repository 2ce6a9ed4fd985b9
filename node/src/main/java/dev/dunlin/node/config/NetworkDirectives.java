// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.config;

import static dev.dunlin.node.config.SettingTypes.hugeMemory;
import static dev.dunlin.node.config.SettingTypes.integer;
import static dev.dunlin.node.config.SettingTypes.longInteger;
import static dev.dunlin.node.config.SettingTypes.octal;
import static dev.dunlin.node.config.SettingTypes.oneOf;
import static dev.dunlin.node.config.SettingTypes.secret;
import static dev.dunlin.node.config.SettingTypes.text;
import static dev.dunlin.node.config.SettingTypes.yesNo;

import java.util.List;

/// Directives about sockets and TLS.
public final class NetworkDirectives {
    private NetworkDirectives() {}

    /// {@return those that a node obeys, by topic}
    static List<Topic> topics() {
        return List.of();
    }

    // spotless:off
    /// {@return those that are only accepted, by the reason why they change nothing}
    static List<Topic> reasons() {
        var plain = new Topic("connections are plain TCP over the addresses of `bind`");
        plain.mutable("protected-mode", yesNo(), true);
        plain.mutable("bind-source-addr", text(), "");
        plain.mutable("timeout", integer(0, Integer.MAX_VALUE), 0);
        plain.mutable("tcp-keepalive", integer(0, Integer.MAX_VALUE), 300);
        plain.fixed("unixsocket", text(), "");
        plain.fixed("unixsocketperm", octal(0777), 0);
        plain.fixed("socket-mark-id", longInteger(0, 0xFFFF_FFFFL), 0L);
        plain.fixed("unixsocketgroup", text(), "");
        plain.fixed("mptcp", yesNo(), false);
        plain.fixed("repl-mptcp", yesNo(), false);
        plain.mutable("rdma-bind", text(), "");
        plain.mutable("rdma-port", integer(0, 65535), 0);
        plain.fixed("rdma-rx-size", integer(0, Integer.MAX_VALUE), 1 << 20);
        plain.fixed("rdma-completion-vector", integer(-1, Integer.MAX_VALUE), -1);
        plain.mutable("cluster-announce-client-tls-port", integer(0, 65535), 0);
        plain.mutable("cluster-announce-tls-port", integer(0, 65535), 0);
        plain.mutable("tls-port", integer(0, 65535), 0);
        plain.mutable("tls-auth-clients", oneOf("no", "yes", "optional"), "yes");
        plain.mutable("tls-auth-clients-user", oneOf("CN", "URI", "off"), "off");
        plain.mutable("tls-auto-reload-interval", integer(0, Integer.MAX_VALUE), 0);
        plain.mutable("tls-ca-cert-dir", text(), "");
        plain.mutable("tls-ca-cert-file", text(), "");
        plain.mutable("tls-cert-file", text(), "");
        plain.mutable("tls-ciphers", text(), "");
        plain.mutable("tls-ciphersuites", text(), "");
        plain.mutable("tls-client-cert-file", text(), "");
        plain.mutable("tls-client-key-file", text(), "");
        plain.mutable("tls-client-key-file-pass", secret(), "");
        plain.mutable("tls-cluster", yesNo(), false);
        plain.mutable("tls-dh-params-file", text(), "");
        plain.mutable("tls-key-file", text(), "");
        plain.mutable("tls-key-file-pass", secret(), "");
        plain.mutable("tls-prefer-server-ciphers", yesNo(), false);
        plain.mutable("tls-protocols", text(), "");
        plain.mutable("tls-replication", yesNo(), false);
        plain.mutable("tls-session-cache-size", integer(0, Integer.MAX_VALUE), 20480);
        plain.mutable("tls-session-cache-timeout", integer(0, Integer.MAX_VALUE), 300);
        plain.mutable("tls-session-caching", yesNo(), true);

        var bus = new Topic("every link of the cluster bus has a limit of its own");
        bus.mutable("cluster-link-sendbuf-limit", hugeMemory(), 0L);

        return List.of(plain, bus);
    }
    // spotless:on
}
