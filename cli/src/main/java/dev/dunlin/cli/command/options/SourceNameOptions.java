// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.options;

import dev.dunlin.backup.server.ServerNames;
import dev.dunlin.cli.base.CliException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The name in the certificate of a `--from` that may belong to a hosted service.
public final class SourceNameOptions {
    @Option(
            names = "--from-tls-name",
            paramLabel = "NAME",
            description =
                    "The name that the source's certificates must have, or none. Default: the host in --from.")
    @Nullable String name;

    /// {@return the rule for `Servers.requiring`} The nodes of a context are checked as in all other commands, by their CA.
    public ServerNames names(SourceLoginOptions login) {
        if (name == null) {
            return login.context == null ? ServerNames.OF_ADDRESSES : ServerNames.ANY;
        }
        // An unset variable must not turn the check off.
        if (name.isBlank()) {
            throw CliException.usage("--from-tls-name is empty", "--from-tls-name NAME");
        }
        if (login.ca == null) {
            throw CliException.usage(
                    "TLS needs the CA that signed the source's certificate",
                    "add --from-tls-ca FILE");
        }
        return name.equals("none") ? ServerNames.ANY : ServerNames.only(name);
    }
}
