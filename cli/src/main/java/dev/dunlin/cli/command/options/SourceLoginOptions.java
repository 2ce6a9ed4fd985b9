// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.options;

import dev.dunlin.base.secrets.NodeLogin;
import dev.dunlin.base.secrets.TlsFiles;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Environment;
import dev.dunlin.cli.context.Context;
import dev.dunlin.cli.context.ContextStore;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// How to log in at the server of `--from`. It never gets the password of the own cluster.
public final class SourceLoginOptions {
    @Option(
            names = "--from-context",
            paramLabel = "NAME",
            description = "Instead of --from: the seeds and the login of this context.")
    @Nullable String context;

    @Option(
            names = "--from-password-file",
            paramLabel = "FILE",
            description = "File with the source's password. Default: $DUNLIN_FROM_PASSWORD.")
    @Nullable Path passwordFile;

    @Option(names = "--from-user", paramLabel = "NAME", description = "ACL user for the source.")
    String user = "";

    @Option(
            names = "--from-tls-ca",
            paramLabel = "FILE",
            description = "Connect to the source with TLS, and trust these CAs.")
    @Nullable Path ca;

    @Option(
            names = "--from-tls-cert",
            paramLabel = "FILE",
            description = "Client certificate for the source.")
    @Nullable Path certificate;

    @Option(names = "--from-tls-key", paramLabel = "FILE", description = "Its private key.")
    @Nullable Path key;

    public NodeLogin login(Environment environment) {
        if (ca == null && (certificate != null || key != null)) {
            throw CliException.usage(
                    "TLS needs the CA that signed the source's certificate",
                    "add --from-tls-ca FILE");
        }
        return new NodeLogin(
                user,
                environment.variable("DUNLIN_FROM_PASSWORD"),
                file(environment, passwordFile),
                ca == null
                        ? null
                        : new TlsFiles(
                                file(environment, certificate),
                                file(environment, key),
                                "",
                                file(environment, ca),
                                null),
                context(environment).map(Context::clusterId).orElse(""));
    }

    public Optional<Context> context(Environment environment) {
        return Optional.ofNullable(context).map(new ContextStore(environment)::load);
    }

    private static @Nullable Path file(Environment environment, @Nullable Path option) {
        return option == null ? null : environment.workingDirectory().resolve(option);
    }
}
