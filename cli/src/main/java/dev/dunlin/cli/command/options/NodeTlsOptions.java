// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.options;

import dev.dunlin.base.secrets.TlsFiles;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Environment;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Certificates for the nodes, for commands with `--seed`.
public final class NodeTlsOptions {
    @Option(
            names = "--node-tls-ca",
            paramLabel = "FILE",
            description = "With --seed: use TLS and trust these CAs. Default: $DUNLIN_NODE_TLS_CA.")
    @Nullable Path ca;

    @Option(
            names = "--node-tls-cert",
            paramLabel = "FILE",
            description = "Client certificate for the nodes. Default: $DUNLIN_NODE_TLS_CERT.")
    @Nullable Path certificate;

    @Option(
            names = "--node-tls-key",
            paramLabel = "FILE",
            description = "Its private key. Default: $DUNLIN_NODE_TLS_KEY.")
    @Nullable Path key;

    /// {@return whether one of the options was given}
    public boolean isGiven() {
        return ca != null || certificate != null || key != null;
    }

    /// {@return the files, which are usable now; null for plain connections}
    public @Nullable TlsFiles files(Environment environment) {
        var files =
                new TlsFiles(
                        environment.file(certificate, "DUNLIN_NODE_TLS_CERT"),
                        environment.file(key, "DUNLIN_NODE_TLS_KEY"),
                        "",
                        environment.file(ca, "DUNLIN_NODE_TLS_CA"),
                        null);
        if (files.caFile() == null) {
            if (files.certificate() == null && files.key() == null) {
                return null;
            }
            throw CliException.usage(
                    "TLS needs the CA that signed the nodes' certificates",
                    "add --node-tls-ca FILE");
        }
        try {
            var _ = files.load();
            return files;
        } catch (IOException e) {
            throw CliException.usage(
                    String.valueOf(e.getMessage()),
                    "check --node-tls-ca, --node-tls-cert and --node-tls-key");
        }
    }
}
