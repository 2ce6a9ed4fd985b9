// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.options;

import dev.dunlin.base.cluster.Hosts;
import dev.dunlin.base.secrets.SecretLines;
import dev.dunlin.base.secrets.TlsFiles;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.ClientCredentials;
import dev.dunlin.cli.base.Environment;
import dev.dunlin.controlplane.access.Tokens;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Token and certificates for a control plane. No option takes the token itself, because everybody
/// on the machine can read command lines.
public final class CredentialOptions {
    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description =
                    "File with the token for the control plane. Default: $DUNLIN_TOKEN_FILE, else the token in $DUNLIN_TOKEN.")
    public @Nullable Path tokenFile;

    @Option(
            names = "--tls",
            description = "Use TLS and trust the system's certificate authorities (CAs).")
    public boolean tls;

    @Option(
            names = "--tls-ca",
            paramLabel = "FILE",
            description = "Use TLS and trust these CAs. Default: $DUNLIN_TLS_CA.")
    public @Nullable Path ca;

    @Option(
            names = "--tls-cert",
            paramLabel = "FILE",
            description = "Client certificate for the control plane. Default: $DUNLIN_TLS_CERT.")
    public @Nullable Path certificate;

    @Option(
            names = "--tls-key",
            paramLabel = "FILE",
            description = "Its private key. Default: $DUNLIN_TLS_KEY.")
    public @Nullable Path key;

    @Option(
            names = "--tls-server-name",
            paramLabel = "NAME",
            description =
                    "Name in the control plane's certificate. Default: $DUNLIN_TLS_SERVER_NAME, else the host of --server.")
    public @Nullable String serverName;

    /// {@return the options that a context stores}
    public static CredentialOptions of(Map<String, String> stored) {
        var options = new CredentialOptions();
        options.tokenFile = path(stored.get("--token-file"));
        options.tls = stored.containsKey("--tls");
        options.ca = path(stored.get("--tls-ca"));
        options.certificate = path(stored.get("--tls-cert"));
        options.key = path(stored.get("--tls-key"));
        options.serverName = stored.get("--tls-server-name");
        return options;
    }

    private static @Nullable Path path(@Nullable String text) {
        return text == null ? null : Path.of(text);
    }

    /// {@return whether one of the options was given}
    public boolean isGiven() {
        return tls
                || Stream.of(tokenFile, ca, certificate, key, serverName)
                        .anyMatch(Objects::nonNull);
    }

    public ClientCredentials credentials(Environment environment) {
        var files =
                new TlsFiles(
                        environment.file(certificate, "DUNLIN_TLS_CERT"),
                        environment.file(key, "DUNLIN_TLS_KEY"),
                        "",
                        environment.file(ca, "DUNLIN_TLS_CA"),
                        null);
        String name =
                serverName == null ? environment.variable("DUNLIN_TLS_SERVER_NAME") : serverName;
        if (!name.matches("[A-Za-z0-9.-]*") && !Hosts.isNumeric(name)) {
            throw CliException.usage(
                    "\"" + name + "\" is not a host name", "check --tls-server-name");
        }
        boolean wanted =
                tls
                        || !name.isEmpty()
                        || Stream.of(files.caFile(), files.certificate(), files.key())
                                .anyMatch(Objects::nonNull);
        try {
            return new ClientCredentials(token(environment), wanted ? files.load() : null, name);
        } catch (IOException e) {
            throw CliException.usage(
                    String.valueOf(e.getMessage()), "check --tls-ca, --tls-cert and --tls-key");
        }
    }

    private String token(Environment environment) {
        Path file = environment.file(tokenFile, "DUNLIN_TOKEN_FILE");
        String variable = environment.variable("DUNLIN_TOKEN");
        if (file == null && variable.isEmpty()) {
            return "";
        }
        try {
            return Tokens.toSend(
                    file == null ? new SecretLines("it", variable) : SecretLines.read(file));
        } catch (IOException | IllegalArgumentException e) {
            throw CliException.usage(
                    "there is no token in "
                            + (file == null ? "DUNLIN_TOKEN" : file)
                            + ": "
                            + e.getMessage(),
                    "clusterctl COMMAND --token-file FILE (the token is its only word)");
        }
    }
}
