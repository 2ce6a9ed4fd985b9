// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/// The command line as picocli parses it, and the text of `--help`. [Options] validates the values.
@Command(
        name = "controlplane",
        separator = " ",
        sortOptions = false,
        usageHelpWidth = 100,
        synopsisHeading = "usage: ",
        customSynopsis = {
            "controlplane --data-dir DIR [OPTION VALUE]...",
            "       controlplane --version"
        },
        optionListHeading = "%n",
        footer = "%nPassword, token and certificate (PEM) files are reloaded when they change.")
final class Flags {
    private static final int OPTION_COLUMN_WIDTH = 26;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "Directory of the journal. Each control plane needs its own.")
    @Nullable Path dataDirectory;

    @Option(
            names = "--listen",
            paramLabel = "HOST:PORT",
            description =
                    "Address of the gRPC API. Port 0 picks a free port. Default: 127.0.0.1:7000.")
    String listen = "127.0.0.1:7000";

    @Option(
            names = "--seeds",
            paramLabel = "HOST:PORT,...",
            description =
                    "Nodes of the cluster. Needed only until the control plane has reached the cluster once.")
    String seeds = "";

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description =
                    "Passwords for the nodes, one per line, tried in order. Default: $DUNLIN_PASSWORD.")
    @Nullable Path passwordFile;

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description =
                    "ACL user for the nodes. Default: $DUNLIN_USER, else the user \"default\".")
    @Nullable String user;

    @Option(
            names = "--node-tls-ca",
            paramLabel = "FILE",
            description =
                    "Connect to nodes with TLS, and trust these certificate authorities (CAs).")
    @Nullable Path nodeTlsCa;

    @Option(
            names = "--node-tls-cert",
            paramLabel = "FILE",
            description = "Client certificate for the nodes.")
    @Nullable Path nodeTlsCert;

    @Option(
            names = "--node-tls-key",
            paramLabel = "FILE",
            description = "Private key of --node-tls-cert.")
    @Nullable Path nodeTlsKey;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description =
                    "Tokens of callers, as lines of ROLE NAME TOKEN. The roles are viewer, operator and admin. Default: unless --anonymous-role is admin, the control plane makes the file \"token\" in --data-dir, which clusterctl finds for the same user and for root.")
    @Nullable Path tokenFile;

    @Option(
            names = "--tls-cert",
            paramLabel = "FILE",
            description = "Serve gRPC over TLS with this certificate.")
    @Nullable Path tlsCert;

    @Option(names = "--tls-key", paramLabel = "FILE", description = "Private key of --tls-cert.")
    @Nullable Path tlsKey;

    @Option(
            names = "--tls-client-ca",
            paramLabel = "FILE",
            description = "Require a client certificate signed by one of these CAs.")
    @Nullable Path tlsClientCa;

    @Option(
            names = "--anonymous-role",
            paramLabel = "ROLE",
            description =
                    "Role of a caller without a token, or none. Default: none with --token-file, or with a user, password or certificate for the nodes but no --tls-client-ca; else admin.")
    @Nullable String anonymousRole;

    @Option(
            names = "--http-listen",
            paramLabel = "HOST:PORT",
            description = "Address for /metrics, /live and /ready. Default: no HTTP server.")
    @Nullable String httpListen;

    @Option(
            names = "--console-listen",
            paramLabel = "HOST:PORT",
            description =
                    "Address of the web console and the JSON API. Tokens and TLS are those of gRPC. Default: no console.")
    @Nullable String consoleListen;

    @Option(
            names = "--console-hosts",
            paramLabel = "NAME,...",
            description =
                    "Host names by which browsers reach the console, besides localhost and IP addresses.")
    @Nullable String consoleHosts;

    @Option(
            names = "--console-server",
            paramLabel = "HOST:PORT",
            description =
                    "The --server of the clusterctl commands that the console shows. Default: --listen, with this machine's name in place of 0.0.0.0.")
    @Nullable String consoleServer;

    @Option(
            names = "--console-dir",
            paramLabel = "DIR",
            description =
                    "For a local cluster, the --dir that these commands have instead. clusterctl up sets it.")
    @Nullable Path consoleDirectory;

    @Option(
            names = "--log-format",
            paramLabel = "FORMAT",
            description = "text (default) or json. $DUNLIN_LOG_LEVEL sets the level.")
    String logFormat = "text";

    @Option(
            names = "--ensure-shards",
            paramLabel = "N",
            description = {
                "Create a cluster of N shards, 1 or at least 3, and keep it at that size.",
                "--seeds must then list every node, shard by shard. Unlisted nodes are drained and removed from the cluster."
            })
    @Nullable Integer shards;

    @Option(
            names = "--ensure-replicas",
            paramLabel = "N",
            description = "Replicas per shard, with --ensure-shards.")
    @Nullable Integer replicas;

    @Option(
            names = "--ensure-durability",
            paramLabel = "MODE",
            description =
                    "Keep every shard lossless or async, with --ensure-shards. For lossless, the nodes need appendonly yes. Default: leave the mode as it is. A new cluster is then lossless, unless it cannot be or is a cache.")
    @Nullable String durability;

    @Option(
            names = "--ensure-min-copies",
            paramLabel = "N",
            description =
                    "A lossless shard refuses writes while fewer nodes are in sync. Default: leave the number as it is. A new cluster then has 2 with two or more replicas, and otherwise 1.")
    @Nullable Integer copiesMin;

    @Option(
            names = "--kubernetes",
            paramLabel = "NAME",
            description =
                    "The nodes are pods of the Helm release whose objects are named NAME-... The control plane restarts them in a safe order and removes empty shards.")
    @Nullable String kubernetes;

    /// Throws `IllegalArgumentException` with a message that names the wrong option.
    static Flags parse(String... args) {
        var flags = new Flags();
        try {
            // A value is taken as it is, and the last value of a repeated option wins.
            var _ =
                    new CommandLine(flags)
                            .setSeparator("=")
                            .setExpandAtFiles(false)
                            .setAllowOptionsAsOptionParameters(true)
                            .setOverwrittenOptionsAllowed(true)
                            .parseArgs(args);
            return flags;
        } catch (ParameterException e) {
            throw new IllegalArgumentException(explain(e), e);
        }
    }

    /// {@return the text of `--help`}
    static String usage() {
        return new CommandLine(new Flags())
                .setUsageHelpLongOptionsMaxWidth(OPTION_COLUMN_WIDTH)
                .getUsageMessage(Help.Ansi.OFF);
    }

    private static String explain(ParameterException e) {
        if (e instanceof UnmatchedArgumentException unknown) {
            // Only the first argument: the next one may be a secret.
            return "unknown option " + unknown.getUnmatched().getFirst();
        }
        if (e instanceof MissingParameterException missing
                && missing.getMissing().getFirst() instanceof OptionSpec option) {
            return option.longestName() + " needs a value";
        }
        return String.valueOf(e.getMessage());
    }
}
