// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.secrets.NodeLogin;
import dev.dunlin.base.secrets.TlsFiles;
import dev.dunlin.controlplane.access.Role;
import dev.dunlin.controlplane.console.ConsoleOptions;
import dev.dunlin.controlplane.reconcile.Layout;
import dev.dunlin.controlplane.topology.Durability;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The validated settings from the command line ([Flags]) and the environment. No file is read
/// here.
///
/// @param layout the wanted state of the cluster, null to leave it as it is
/// @param kubernetes the name of the Helm release that runs the nodes, null when they do not run in
///     Kubernetes
/// @param tls of the gRPC port, null for none
/// @param anonymousRole null when it follows from the other options
/// @param console null for no console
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
        @Nullable ConsoleOptions console,
        String logFormat) {
    private static final int PORT_MAX = 0xffff;

    /// Throws `IllegalArgumentException` with a message that says which option is wrong.
    public static Options parse(Map<String, String> environment, String... args) {
        Flags flags = Flags.parse(args);
        if (flags.dataDirectory == null) {
            throw new IllegalArgumentException("--data-dir is missing");
        }
        together("--ensure-shards", flags.shards, "--ensure-replicas", flags.replicas);
        together("--tls-cert", flags.tlsCert, "--tls-key", flags.tlsKey);
        together("--node-tls-cert", flags.nodeTlsCert, "--node-tls-key", flags.nodeTlsKey);
        needs("--kubernetes", flags.kubernetes, "--ensure-shards", flags.shards);
        needs("--ensure-durability", flags.durability, "--ensure-shards", flags.shards);
        needs("--console-hosts", flags.consoleHosts, "--console-listen", flags.consoleListen);
        needs("--console-server", flags.consoleServer, "--console-listen", flags.consoleListen);
        needs("--console-dir", flags.consoleDirectory, "--console-listen", flags.consoleListen);
        needs("--tls-client-ca", flags.tlsClientCa, "--tls-cert", flags.tlsCert);
        needs("--node-tls-cert", flags.nodeTlsCert, "--node-tls-ca", flags.nodeTlsCa);
        List<HostPort> seeds = seeds(flags.seeds);
        Durability durability = durability(flags);
        InetSocketAddress listen = address("--listen", flags.listen);
        return new Options(
                listen,
                flags.dataDirectory,
                seeds,
                flags.shards == null || flags.replicas == null
                        ? null
                        : Layout.of(seeds, flags.shards, flags.replicas).with(durability),
                flags.kubernetes,
                new NodeLogin(
                        flags.user == null
                                ? environment.getOrDefault("DUNLIN_USER", "")
                                : flags.user,
                        environment.getOrDefault("DUNLIN_PASSWORD", ""),
                        flags.passwordFile,
                        tls(flags.nodeTlsCert, flags.nodeTlsKey, flags.nodeTlsCa)),
                tls(flags.tlsCert, flags.tlsKey, flags.tlsClientCa),
                flags.tokenFile,
                anonymousRole(flags),
                flags.httpListen == null ? null : address("--http-listen", flags.httpListen),
                flags.consoleListen == null
                        ? null
                        : ConsoleOptions.of(
                                address("--console-listen", flags.consoleListen),
                                flags.consoleHosts,
                                flags.consoleServer == null
                                        ? listen
                                        : address("--console-server", flags.consoleServer),
                                flags.consoleDirectory),
                logFormat(flags.logFormat));
    }

    /// {@return whether every caller has to show a certificate}
    boolean wantsCertificates() {
        return tls != null && tls.caFile() != null;
    }

    private static void together(
            String option, @Nullable Object value, String other, @Nullable Object otherValue) {
        if ((value == null) != (otherValue == null)) {
            throw new IllegalArgumentException(option + " and " + other + " go together");
        }
    }

    private static void needs(
            String option, @Nullable Object value, String needed, @Nullable Object neededValue) {
        if (value != null && neededValue == null) {
            throw new IllegalArgumentException(option + " needs " + needed);
        }
    }

    private static @Nullable TlsFiles tls(
            @Nullable Path certificate, @Nullable Path key, @Nullable Path ca) {
        return certificate == null && ca == null
                ? null
                : new TlsFiles(certificate, key, "", ca, null);
    }

    private static @Nullable Role anonymousRole(Flags flags) {
        String word = flags.anonymousRole;
        if (word == null) {
            return null;
        }
        return Role.parse(word)
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "--anonymous-role must be none, viewer, operator or admin, not "
                                        + word));
    }

    private static @Nullable Durability durability(Flags flags) {
        if (flags.copiesMin != null && !"lossless".equals(flags.durability)) {
            throw new IllegalArgumentException(
                    "--ensure-min-copies needs --ensure-durability lossless");
        }
        int copiesMin = flags.copiesMin == null ? 0 : flags.copiesMin;
        long most =
                Math.min(Durability.COPIES_MAX, flags.replicas == null ? 1 : flags.replicas + 1L);
        if (flags.copiesMin != null && (copiesMin < 1 || copiesMin > most)) {
            throw new IllegalArgumentException(
                    "--ensure-min-copies must be from 1 to " + most + ", not " + copiesMin);
        }
        return switch (flags.durability) {
            case null -> null;
            case "async" -> Durability.ASYNC;
            case "lossless" -> new Durability(true, copiesMin);
            default ->
                    throw new IllegalArgumentException(
                            "--ensure-durability must be lossless or async, not "
                                    + flags.durability);
        };
    }

    private static String logFormat(String word) {
        if (!word.equals("text") && !word.equals("json")) {
            throw new IllegalArgumentException("--log-format must be text or json, not " + word);
        }
        return word;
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
