// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.config;

import static dev.dunlin.node.config.SettingTypes.integer;
import static dev.dunlin.node.config.SettingTypes.longInteger;
import static dev.dunlin.node.config.SettingTypes.octal;
import static dev.dunlin.node.config.SettingTypes.oneOf;
import static dev.dunlin.node.config.SettingTypes.pathName;
import static dev.dunlin.node.config.SettingTypes.secret;
import static dev.dunlin.node.config.SettingTypes.text;
import static dev.dunlin.node.config.SettingTypes.yesNo;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Directives about sockets and TLS.
public final class NetworkDirectives {
    private static final int MAX = Integer.MAX_VALUE;

    // spotless:off
    private static final Topic SOCKETS = new Topic("Sockets");

    public static final Setting<Boolean> PROTECTED_MODE = SOCKETS.mutable("protected-mode", yesNo(), true,
            "while the user `default` needs no password, only clients on this machine are served");
    public static final Setting<Integer> TIMEOUT = SOCKETS.mutable("timeout", integer(0, MAX), 0,
            "seconds after which an idle client is disconnected; 0 for never");
    public static final Setting<Integer> TCP_KEEPALIVE = SOCKETS.mutable("tcp-keepalive", integer(0, MAX), 300,
            "seconds of silence after which the system checks whether a peer is still there; 0 for never");
    public static final Setting<String> BIND_SOURCE_ADDR = SOCKETS.mutable("bind-source-addr", text(), "",
            "address from which the node connects to others; empty for the one that the system chooses");
    public static final Setting<String> UNIX_SOCKET = SOCKETS.fixed("unixsocket", pathName(), "",
            "path of a Unix socket for clients; empty for none");
    public static final Setting<Integer> UNIX_SOCKET_PERM = SOCKETS.fixed("unixsocketperm", octal(0777), 0,
            "permissions of that socket; 0 for those that the umask gives");
    public static final Setting<String> UNIX_SOCKET_GROUP = SOCKETS.fixed("unixsocketgroup", text(), "",
            "group of that socket");
    public static final Setting<String> CLUSTER_BUS_SECRET_FILE = SOCKETS.mutable("cluster-bus-secret-file", pathName(), "",
            "file with secrets, one on each line; another node must know one of them to use the cluster bus");
    public static final Setting<Boolean> CLUSTER_BUS_PROTECTED_MODE = SOCKETS.mutable(
            "cluster-bus-port-protected-mode", yesNo(), false,
            "whether a node of a cluster needs `tls-cluster` or a `cluster-bus-secret-file` to start. Unless it is set, a node with a password and neither of them [joins only loopback peers](../operate/tls.md#without-a-secret)");

    private static final Topic FURTHER_PORTS = new Topic("Further ports of a cluster node");

    public static final Setting<Integer> PRIMARY_PORT = FURTHER_PORTS.fixed("primary-port", integer(0, 65535), 0,
            "port that leads to the current primary, for [clients without cluster support](../applications/one-shard.md); 0 for none");
    public static final Setting<Integer> TLS_PRIMARY_PORT = FURTHER_PORTS.fixed("tls-primary-port", integer(0, 65535), 0,
            "`primary-port` with TLS");
    public static final Setting<Integer> REPLICA_PORT = FURTHER_PORTS.fixed("replica-port", integer(0, 65535), 0,
            "port at which the node serves reads as a standalone replica does; 0 for none. It needs a primary port");
    public static final Setting<Integer> TLS_REPLICA_PORT = FURTHER_PORTS.fixed("tls-replica-port", integer(0, 65535), 0,
            "`replica-port` with TLS");
    public static final Setting<Integer> SENTINEL_PORT = FURTHER_PORTS.fixed("sentinel-port", integer(0, 65535), 0,
            "port that answers as a Sentinel and gives no access to data; 0 for none. It needs a primary port");
    public static final Setting<Integer> TLS_SENTINEL_PORT = FURTHER_PORTS.fixed("tls-sentinel-port", integer(0, 65535), 0,
            "`sentinel-port` with TLS");
    public static final Setting<Integer> STANDALONE_PORT = FURTHER_PORTS.fixed("standalone-port", integer(0, 65535), 0,
            "port at which the node is a standalone server in its real role; [Sentinel clients are sent there](../applications/one-shard.md#the-standalone-port). 0 for none. It needs a primary port");
    public static final Setting<Integer> TLS_STANDALONE_PORT = FURTHER_PORTS.fixed("tls-standalone-port", integer(0, 65535), 0,
            "`standalone-port` with TLS");
    public static final Setting<String> SENTINEL_PRIMARY_NAME = FURTHER_PORTS.mutable("sentinel-primary-name", text("name without spaces", SpecialTypes::primaryName), "mymaster",
            "the name under which SENTINEL lists the primary");
    public static final Setting<String> SENTINEL_USER = FURTHER_PORTS.mutable("sentinel-user", text(), "",
            "user name that the Sentinel port accepts besides `default`; empty for none");
    public static final Setting<String> SENTINEL_PASSWORD = FURTHER_PORTS.mutable("sentinel-password", secret(), "",
            "password of the Sentinel port; empty for none");
    public static final Setting<Integer> SENTINEL_MAX_CLIENTS = FURTHER_PORTS.mutable("sentinel-maxclients", integer(1, MAX), 10_000,
            "connections of the Sentinel port; they do not count towards `maxclients`");
    public static final Setting<Boolean> SENTINEL_ON_DATA_PORTS = FURTHER_PORTS.mutable(
            "sentinel-on-data-ports", yesNo(), false,
            "whether the primary port, the replica port and the standalone port answer SENTINEL too");
    public static final Setting<Integer> PRIMARY_ANNOUNCE_PORT = FURTHER_PORTS.mutable("primary-announce-port", integer(0, 65535), 0,
            "port at which clients and other nodes reach `primary-port`, if that is mapped; 0 for the same");
    public static final Setting<Integer> PRIMARY_ANNOUNCE_TLS_PORT = FURTHER_PORTS.mutable("primary-announce-tls-port", integer(0, 65535), 0,
            "the same for `tls-primary-port`");
    public static final Setting<Integer> SENTINEL_ANNOUNCE_PORT = FURTHER_PORTS.mutable("sentinel-announce-port", integer(0, 65535), 0,
            "the same for `sentinel-port`");
    public static final Setting<Integer> SENTINEL_ANNOUNCE_TLS_PORT = FURTHER_PORTS.mutable("sentinel-announce-tls-port", integer(0, 65535), 0,
            "the same for `tls-sentinel-port`");
    public static final Setting<Integer> STANDALONE_ANNOUNCE_PORT = FURTHER_PORTS.mutable("standalone-announce-port", integer(0, 65535), 0,
            "the same for `standalone-port`");
    public static final Setting<Integer> STANDALONE_ANNOUNCE_TLS_PORT = FURTHER_PORTS.mutable("standalone-announce-tls-port", integer(0, 65535), 0,
            "the same for `tls-standalone-port`");
    public static final Setting<Integer> REPLICA_ANNOUNCE_TLS_PORT = FURTHER_PORTS.mutable("replica-announce-tls-port", integer(0, 65535), 0,
            "the same for `tls-replica-port`. For `replica-port` it is `replica-announce-port`");
    public static final Setting<Integer> EXTERNAL_PORT = FURTHER_PORTS.fixed("external-port", integer(0, 65535), 0,
            "port whose clients get the `cluster-announce-external` address of each node; 0 for none");
    public static final Setting<Integer> TLS_EXTERNAL_PORT = FURTHER_PORTS.fixed("tls-external-port", integer(0, 65535), 0,
            "`external-port` with TLS");

    private static final Topic TLS = new Topic("TLS");

    public static final Setting<Integer> TLS_PORT = TLS.mutable("tls-port", integer(0, 65535), 0,
            "port for clients with [TLS](../operate/tls.md); 0 for none");
    public static final Setting<String> TLS_CERT_FILE = TLS.mutable("tls-cert-file", pathName(), "",
            "the node's certificate, followed by those of intermediate CAs");
    public static final Setting<String> TLS_KEY_FILE = TLS.mutable("tls-key-file", pathName(), "",
            "the key of that certificate");
    public static final Setting<String> TLS_KEY_FILE_PASS = TLS.mutable("tls-key-file-pass", secret(), "",
            "the passphrase of that key");
    public static final Setting<String> TLS_CLIENT_CERT_FILE = TLS.mutable("tls-client-cert-file", pathName(), "",
            "certificate for connections that the node opens; empty for `tls-cert-file`");
    public static final Setting<String> TLS_CLIENT_KEY_FILE = TLS.mutable("tls-client-key-file", pathName(), "",
            "the key of that certificate");
    public static final Setting<String> TLS_CLIENT_KEY_FILE_PASS = TLS.mutable("tls-client-key-file-pass", secret(), "",
            "the passphrase of that key");
    public static final Setting<String> TLS_CA_CERT_FILE = TLS.mutable("tls-ca-cert-file", pathName(), "",
            "certificates of the CAs that sign the certificates of clients and other nodes");
    public static final Setting<String> TLS_CA_CERT_DIR = TLS.mutable("tls-ca-cert-dir", pathName(), "",
            "directory with more CA certificates");
    public static final Setting<String> TLS_AUTH_CLIENTS = TLS.mutable("tls-auth-clients", oneOf("no", "yes", "optional"), "yes",
            "whether clients must show a certificate; on the cluster bus, nodes always must");
    public static final Setting<String> TLS_AUTH_CLIENTS_USER = TLS.mutable("tls-auth-clients-user", oneOf("cn", "uri", "off"), "off",
            "the part of a client's certificate that names its user");
    public static final Setting<Boolean> TLS_REPLICATION = TLS.mutable("tls-replication", yesNo(), false,
            "whether a replica connects to its primary with TLS");
    public static final Setting<Boolean> TLS_CLUSTER = TLS.mutable("tls-cluster", yesNo(), false,
            "whether the cluster bus, MIGRATE and slot migrations use TLS; in a cluster, a change needs a restart");
    public static final Setting<Integer> TLS_AUTO_RELOAD_INTERVAL = TLS.mutable("tls-auto-reload-interval", integer(0, MAX), 0,
            "seconds between checks for renewed certificates and keys; 0 for never");
    public static final Setting<String> TLS_PROTOCOLS = TLS.mutable("tls-protocols", text(), "",
            "`TLSv1.2`, `TLSv1.3` or both; empty for both. Older versions are never offered");
    public static final Setting<String> TLS_CIPHERS = TLS.mutable("tls-ciphers", text(), "",
            "ciphers of TLS 1.2 in OpenSSL's notation, out of those with ECDHE and AES-GCM or ChaCha20");
    public static final Setting<String> TLS_CIPHERSUITES = TLS.mutable("tls-ciphersuites", text(), "",
            "cipher suites of TLS 1.3, separated by colons; leaving one out selects the JDK's slower engine");
    public static final Setting<Boolean> TLS_PREFER_SERVER_CIPHERS = TLS.mutable("tls-prefer-server-ciphers", yesNo(), false,
            "whether the order of `tls-ciphers` counts, and not the client's");
    public static final Setting<Boolean> TLS_SESSION_CACHING = TLS.mutable("tls-session-caching", yesNo(), true,
            "whether clients may resume sessions");
    public static final Setting<Integer> TLS_SESSION_CACHE_SIZE = TLS.mutable("tls-session-cache-size", integer(0, MAX), 20480,
            "sessions that are kept; 0 for 100,000");
    public static final Setting<Integer> TLS_SESSION_CACHE_TIMEOUT = TLS.mutable("tls-session-cache-timeout", integer(0, MAX), 300,
            "seconds for which a session may be resumed at most");
    // spotless:on

    /// The directives that name files which all nodes of a process share.
    public static final List<Setting<String>> SHARED_FILES =
            List.of(
                    TLS_CERT_FILE,
                    TLS_KEY_FILE,
                    TLS_CLIENT_CERT_FILE,
                    TLS_CLIENT_KEY_FILE,
                    TLS_CA_CERT_FILE,
                    TLS_CA_CERT_DIR,
                    CLUSTER_BUS_SECRET_FILE);

    private NetworkDirectives() {}

    /// {@return the port by which a node is known: the plain one, or else that for TLS}
    public static int mainPort(Settings settings) {
        int plain = settings.get(Directives.PORT);
        return plain != 0 ? plain : settings.get(TLS_PORT);
    }

    /// {@return whether the node has a primary port, with or without TLS}
    public static boolean hasPrimaryPort(Settings settings) {
        return settings.get(PRIMARY_PORT) != 0 || settings.get(TLS_PRIMARY_PORT) != 0;
    }

    /// {@return why `cluster-bus-port-protected-mode` forbids these settings, or null}
    public static @Nullable String unprotectedBus(Settings settings) {
        boolean open =
                settings.get(Directives.CLUSTER_ENABLED)
                        && !settings.get(TLS_CLUSTER)
                        && settings.get(CLUSTER_BUS_SECRET_FILE).isEmpty();
        return open && settings.get(CLUSTER_BUS_PROTECTED_MODE)
                ? "cluster-bus-port-protected-mode yes needs tls-cluster yes or a cluster-bus-secret-file"
                : null;
    }

    /// {@return the file that a directive names, or null} As in Redis, a relative path starts at `dir`.
    public static @Nullable Path path(Settings settings, Setting<String> directive) {
        return settings.get(directive).isEmpty() ? null : settings.path(directive);
    }

    /// {@return the directives about the further ports of a cluster node}
    public static Setting<?>[] ofFurtherPorts() {
        return FURTHER_PORTS.settings().toArray(Setting<?>[]::new);
    }

    /// {@return the directives about TLS}
    public static Setting<?>[] ofTls() {
        return TLS.settings().toArray(Setting<?>[]::new);
    }

    /// {@return those that a node obeys, by topic}
    static List<Topic> topics() {
        return List.of(SOCKETS, FURTHER_PORTS, TLS);
    }

    // spotless:off
    /// {@return those that are only accepted, by the reason why they change nothing}
    static List<Topic> reasons() {
        var plain = new Topic("a node uses ordinary TCP: no Multipath TCP, no RDMA, and no marks on sockets");
        plain.fixed("socket-mark-id", SpecialTypes.only(longInteger(0, 0xFFFF_FFFFL), 0L, "a node cannot mark its sockets; let the firewall match its user or cgroup"), 0L);
        plain.fixed("mptcp", yesNo(), false);
        plain.fixed("repl-mptcp", yesNo(), false);
        plain.mutable("rdma-bind", text(), "");
        plain.mutable("rdma-port", integer(0, 65535), 0);
        plain.fixed("rdma-rx-size", integer(0, MAX), 1 << 20);
        plain.fixed("rdma-completion-vector", integer(-1, MAX), -1);

        var curves = new Topic("TLS agrees on keys with elliptic curves, which need no parameters");
        curves.mutable("tls-dh-params-file", text(), "");

        var groups = new Topic("the TLS library chooses the groups for the key exchange");
        groups.mutable("tls-groups", text(), "");

        var announced = new Topic("clients and nodes are told the same TLS port: `cluster-announce-tls-port`");
        announced.mutable("cluster-announce-client-tls-port", integer(0, 65535), 0);

        return List.of(plain, curves, groups, announced);
    }
    // spotless:on

    /// Gives a node with a primary port the databases of a standalone server, which its applications expect.
    public static void offerStandaloneDatabases(Settings settings) {
        if (hasPrimaryPort(settings) && settings.get(Directives.CLUSTER_DATABASES) == 1) {
            settings.set(
                    Directives.CLUSTER_DATABASES,
                    Math.min(settings.get(Directives.DATABASES), Directives.CLUSTER_DATABASES_MAX));
        }
    }

    /// {@return whether any connection uses TLS}
    public static boolean usesTls(Settings settings) {
        return settings.get(TLS_PORT) != 0
                || settings.get(TLS_PRIMARY_PORT) != 0
                || settings.get(TLS_REPLICA_PORT) != 0
                || settings.get(TLS_SENTINEL_PORT) != 0
                || settings.get(TLS_STANDALONE_PORT) != 0
                || settings.get(TLS_EXTERNAL_PORT) != 0
                || settings.get(TLS_REPLICATION)
                || settings.get(TLS_CLUSTER);
    }
}
