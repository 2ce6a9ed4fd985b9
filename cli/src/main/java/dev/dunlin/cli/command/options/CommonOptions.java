// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.options;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Options of every command that talks to a control plane.
public final class CommonOptions extends LocalOptions {
    @Option(
            names = "--server",
            paramLabel = "HOST:PORT",
            description =
                    "Control plane to talk to. Default: $DUNLIN_SERVER, else that of the local cluster,"
                            + " else 127.0.0.1:7000.")
    public @Nullable String server;

    @Option(
            names = "--seed",
            paramLabel = "HOST:PORT",
            description =
                    "Work without a control plane: run one inside this command, over the cluster that"
                            + " this node belongs to. Separate several with commas.")
    public @Nullable String seed;

    @Mixin public CredentialOptions credentials = new CredentialOptions();
    @Mixin public PasswordOptions password = new PasswordOptions();
    @Mixin public NodeTlsOptions nodeTls = new NodeTlsOptions();
}
