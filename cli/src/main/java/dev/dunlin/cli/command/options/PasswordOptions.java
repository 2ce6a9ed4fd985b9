// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.options;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.secrets.NodeLogin;
import dev.dunlin.base.secrets.Passwords;
import dev.dunlin.base.secrets.TlsFiles;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Environment;
import dev.dunlin.cli.base.Terminal;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Where the nodes' password comes from. No option takes the password itself, because everybody on
/// the machine can read command lines.
public final class PasswordOptions {
    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description =
                    "File with the nodes' password; further lines are tried in turn. Default: $DUNLIN_PASSWORD, else"
                            + " $REDISCLI_AUTH.")
    @Nullable Path file;

    @Option(names = "--ask-password", description = "Ask for the nodes' password.")
    boolean ask;

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description =
                    "ACL user for the nodes. Default: $DUNLIN_USER, else the user \"default\".")
    @Nullable String user;

    /// {@return whether one of the options was given}
    public boolean isGiven() {
        return file != null || ask || user != null;
    }

    /// {@return whether the password is meant for Dunlin; REDISCLI_AUTH may be set for another
    /// server}
    public boolean isOwn(Environment environment) {
        return file != null || ask || !environment.variable("DUNLIN_PASSWORD").isEmpty();
    }

    /// {@return the login, whose password is the first of the file if there is one}
    public NodeLogin login(Terminal terminal, Environment environment, @Nullable TlsFiles tls) {
        Path path = file == null ? null : environment.workingDirectory().resolve(file);
        return new NodeLogin(
                user == null ? environment.variable("DUNLIN_USER") : user,
                path == null ? password(terminal, environment) : firstPassword(path),
                path,
                tls);
    }

    /// {@return the password of this login, for a cluster that is to get it}
    public static String newPassword(Terminal terminal, NodeLogin login) {
        Path path = login.passwordFile();
        try {
            return path == null
                    ? login.password()
                    : Passwords.readNew(path, terminal::note).all().getFirst();
        } catch (IOException e) {
            throw CliException.usage(String.valueOf(e.getMessage()), clusterctl("up --help"));
        }
    }

    private static String firstPassword(Path path) {
        try {
            return Passwords.read(path).all().getFirst();
        } catch (IOException e) {
            throw CliException.usage(
                    String.valueOf(e.getMessage()),
                    "clusterctl COMMAND --password-file FILE (with the password on a line of its own)");
        }
    }

    private String password(Terminal terminal, Environment environment) {
        if (ask) {
            return terminal.password("Password of the nodes: ")
                    .orElseThrow(() ->
                            CliException.usage(
                                    "cannot ask for the password without a terminal",
                                    "clusterctl COMMAND --password-file FILE, or set DUNLIN_PASSWORD"));
        }
        String own = environment.variable("DUNLIN_PASSWORD");
        return own.isEmpty() ? environment.variable("REDISCLI_AUTH") : own;
    }
}
