// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane;

import dev.dunlin.clusterbus.tls.TlsFiles;
import dev.dunlin.controlplane.access.Role;
import dev.dunlin.controlplane.reconcile.Layout;
import dev.dunlin.controlplane.secrets.NodeLogin;
import dev.dunlin.controlplane.topology.HostPort;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What the command line and the environment say. No file is read here.
///
/// @param layout the wanted state of the cluster, null to leave it as it is
/// @param kubernetes the name of the Helm release that runs the nodes, null when they do not run in Kubernetes
/// @param tls of the gRPC port, null for none
/// @param anonymousRole null when it follows from the other options
/// @param logFormat `text` or `json`
public record Options(
        InetSocketAddress listen,
        Path dataDirectory,
        List<HostPort> seeds,
        @Nullable Layout layout,
        @Nullable String kubernetes,
        NodeLogin login,
        @Nullable TlsFiles tls,
        @Nullable Path tokenFile,
        @Nullable Role anonymousRole,
        @Nullable InetSocketAddress httpListen,
        String logFormat) {
    private static final int PORT_MAX = 0xffff;

    /// Also the list of the options that exist.
    static final String USAGE =
            """
            usage: controlplane --data-dir DIR [OPTION VALUE]...

              --data-dir DIR           where the journal is kept; one control plane per directory
              --listen HOST:PORT       where to serve gRPC (default 127.0.0.1:7000; port 0 picks a free one)
              --seeds HOST:PORT,...    nodes of the cluster; not needed once it was seen

            To log in at the nodes:
              --password-file FILE     their passwords, one a line, tried in order (default: $DUNLIN_PASSWORD)
              --user NAME              whose they are (default: $DUNLIN_USER, else the user "default")
              --node-tls-ca FILE       use TLS, and trust nodes whose certificate one of these authorities signed
              --node-tls-cert FILE     the certificate to show to nodes
              --node-tls-key FILE      its key

            To decide who may call:
              --token-file FILE        lines of ROLE NAME TOKEN; the roles are viewer, operator and admin
              --tls-cert FILE          serve gRPC over TLS with this certificate
              --tls-key FILE           its key
              --tls-client-ca FILE     callers must show a certificate that one of these authorities signed
              --anonymous-role ROLE    the role of a caller without a token, or none. The default is none with a token
                                       file, else admin. A control plane that has a secret of the nodes, but neither
                                       tokens nor a client authority, by default serves only its own machine.

            To watch it:
              --http-listen HOST:PORT  where to serve /metrics, /live and /ready (default: nowhere)
              --log-format FORMAT      text (default) or json; $DUNLIN_LOG_LEVEL sets the level

            To form a cluster and keep it as it is wanted:
              --ensure-shards N        how many shards there shall be, at least 3; --seeds then names every node, shard
                                       by shard. Nodes that it does not name are emptied and leave the cluster.
              --ensure-replicas N      how many replicas each shard shall have
              --kubernetes NAME        the nodes are pods of the Helm release whose objects are called NAME-...; the
                                       control plane restarts them in a safe order and removes shards that are empty

            Files of passwords, tokens and certificates (PEM) are read again when they change.
            """;

    /// Throws `IllegalArgumentException` with a message that says which option is wrong.
    public static Options parse(Map<String, String> environment, String... args) {
        Map<String, String> given = byName(args);
        Path dataDirectory = path(given, "--data-dir");
        if (dataDirectory == null) {
            throw new IllegalArgumentException("--data-dir is missing");
        }
        together(given, "--ensure-shards", "--ensure-replicas");
        together(given, "--tls-cert", "--tls-key");
        together(given, "--node-tls-cert", "--node-tls-key");
        needs(given, "--kubernetes", "--ensure-shards");
        needs(given, "--tls-client-ca", "--tls-cert");
        needs(given, "--node-tls-cert", "--node-tls-ca");
        List<HostPort> seeds = seeds(given.getOrDefault("--seeds", ""));
        String http = given.get("--http-listen");
        return new Options(
                address("--listen", given.getOrDefault("--listen", "127.0.0.1:7000")),
                dataDirectory,
                seeds,
                layout(given, seeds),
                given.get("--kubernetes"),
                new NodeLogin(
                        given.getOrDefault("--user", environment.getOrDefault("DUNLIN_USER", "")),
                        environment.getOrDefault("DUNLIN_PASSWORD", ""),
                        path(given, "--password-file"),
                        tls(given, "--node-tls-cert", "--node-tls-key", "--node-tls-ca")),
                tls(given, "--tls-cert", "--tls-key", "--tls-client-ca"),
                path(given, "--token-file"),
                anonymousRole(given),
                http == null ? null : address("--http-listen", http),
                logFormat(given.getOrDefault("--log-format", "text")));
    }

    /// {@return whether every caller has to show a certificate}
    boolean wantsCertificates() {
        return tls != null && tls.caFile() != null;
    }

    private static Map<String, String> byName(String... args) {
        var given = new HashMap<String, String>();
        for (int i = 0; i < args.length; i += 2) {
            if (!args[i].matches("--[a-z-]+") || !USAGE.contains("\n  " + args[i] + " ")) {
                throw new IllegalArgumentException("unknown option " + args[i]);
            }
            if (i + 1 == args.length) {
                throw new IllegalArgumentException(args[i] + " needs a value");
            }
            given.put(args[i], args[i + 1]);
        }
        return given;
    }

    private static void together(Map<String, String> given, String one, String other) {
        if (given.containsKey(one) != given.containsKey(other)) {
            throw new IllegalArgumentException(one + " and " + other + " go together");
        }
    }

    private static void needs(Map<String, String> given, String option, String needed) {
        if (given.containsKey(option) && !given.containsKey(needed)) {
            throw new IllegalArgumentException(option + " needs " + needed);
        }
    }

    private static @Nullable Path path(Map<String, String> given, String option) {
        return given.containsKey(option) ? Path.of(given.get(option)) : null;
    }

    private static @Nullable TlsFiles tls(
            Map<String, String> given, String certificate, String key, String ca) {
        return given.containsKey(certificate) || given.containsKey(ca)
                ? new TlsFiles(
                        path(given, certificate), path(given, key), "", path(given, ca), null)
                : null;
    }

    private static @Nullable Layout layout(Map<String, String> given, List<HostPort> seeds) {
        String shards = given.get("--ensure-shards");
        String replicas = given.get("--ensure-replicas");
        return shards == null || replicas == null
                ? null
                : Layout.of(
                        seeds,
                        number("--ensure-shards", shards),
                        number("--ensure-replicas", replicas));
    }

    private static @Nullable Role anonymousRole(Map<String, String> given) {
        String word = given.get("--anonymous-role");
        if (word == null) {
            return null;
        }
        Role role =
                Role.parse(word)
                        .orElseThrow(() ->
                                new IllegalArgumentException(
                                        "--anonymous-role wants none, viewer, operator or admin, not "
                                                + word));
        if (role == Role.NONE && !given.containsKey("--token-file")) {
            throw new IllegalArgumentException(
                    "--anonymous-role none needs --token-file, or nobody could call");
        }
        return role;
    }

    private static String logFormat(String word) {
        if (!word.equals("text") && !word.equals("json")) {
            throw new IllegalArgumentException("--log-format wants text or json, not " + word);
        }
        return word;
    }

    private static int number(String option, String text) {
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(option + " wants a number, not " + text, e);
        }
    }

    private static InetSocketAddress address(String option, String text) {
        int colon = text.lastIndexOf(':');
        if (colon > 0) {
            try {
                int port = Integer.parseInt(text.substring(colon + 1));
                if (port >= 0 && port <= PORT_MAX) {
                    return new InetSocketAddress(text.substring(0, colon), port);
                }
            } catch (NumberFormatException _) {
                // Falls through to the error below.
            }
        }
        throw new IllegalArgumentException(option + " wants HOST:PORT, not " + text);
    }

    private static List<HostPort> seeds(String text) {
        var seeds = new ArrayList<HostPort>();
        if (text.isEmpty()) {
            return seeds;
        }
        for (String part : text.split(",", -1)) {
            HostPort seed = HostPort.parse(part);
            if (seed == null) {
                throw new IllegalArgumentException("--seeds wants HOST:PORT,..., not " + text);
            }
            seeds.add(seed);
        }
        return seeds;
    }
}
