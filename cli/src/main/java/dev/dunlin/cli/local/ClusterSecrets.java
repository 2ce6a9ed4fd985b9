// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import static dev.dunlin.base.advice.Advice.clusterctl;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.file.AtomicFile;
import dev.dunlin.base.file.DataFiles;
import dev.dunlin.base.secrets.NodeLogin;
import dev.dunlin.base.secrets.Passwords;
import dev.dunlin.base.secrets.SecretLines;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.ClientCredentials;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.controlplane.access.Tokens;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;

/// The files of a local cluster that was made with a password. Only their owner can read them.
///
/// The control plane of such a cluster wants a token, or everybody on the machine could use the
/// password through it.
public final class ClusterSecrets {
    private static final int TOKEN_BYTES = 32;

    private final ClusterDirectory directory;
    private final Path password;
    private final Path directives;
    private final Path tokens;

    public ClusterSecrets(ClusterDirectory directory) {
        this.directory = directory;
        password = directory.path().resolve("secrets/password");
        directives = directory.path().resolve("secrets/redis.conf");
        tokens = directory.path().resolve("secrets/tokens");
    }

    /// {@return whether the cluster was made with a password}
    public boolean exist() {
        return Files.exists(directives);
    }

    public Path passwordFile() {
        return password;
    }

    /// Writes the files of a new cluster.
    public void create(String secret) {
        if (!secret.equals(secret.strip()) || secret.lines().count() != 1) {
            throw CliException.usage(
                    "a password must be one line without leading or trailing spaces",
                    clusterctl("up --password-file FILE"));
        }
        if (!new SecretLines("", secret).valid(List.of()).equals(List.of(secret))) {
            throw CliException.usage(
                    "this password would not be read back from a file, because it looks like a comment or begins with \\#; choose another",
                    clusterctl("up --password-file FILE"));
        }
        byte[] token = new byte[TOKEN_BYTES];
        new SecureRandom().nextBytes(token);
        String quoted = '"' + secret.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
        write(password, secret);
        write(tokens, "admin local " + HexFormat.of().formatHex(token));
        write(directives, "requirepass " + quoted + "\nmasterauth " + quoted);
    }

    /// {@return whether `secret` is the cluster's password}
    public boolean isPassword(String secret) {
        try {
            return Passwords.read(password).all().contains(secret);
        } catch (IOException e) {
            throw unusable(password, e);
        }
    }

    /// {@return what the cluster's control plane wants to see}
    public ClientCredentials credentials() {
        try {
            return exist()
                    ? new ClientCredentials(
                            Tokens.toSend(SecretLines.read(tokens)),
                            null,
                            "",
                            this::isControlPlaneRunning)
                    : ClientCredentials.NONE;
        } catch (IOException | IllegalArgumentException e) {
            throw unusable(tokens, e);
        }
    }

    /// While it is down, a program of another user may have its port.
    private boolean isControlPlaneRunning() {
        return directory.load().stream()
                .flatMap(state -> state.processes().stream())
                .filter(process -> process.kind() == ManagedProcess.Kind.CONTROL_PLANE)
                .anyMatch(new Processes(directory.path())::isRunning);
    }

    /// {@return the file with the tokens of the control plane}
    /// {@return the nodes' password; empty if the cluster was made without one}
    String password() {
        try {
            return exist() ? Passwords.read(password).all().getFirst() : "";
        } catch (IOException e) {
            throw unusable(password, e);
        }
    }

    public Path tokenFile() {
        return tokens;
    }

    List<String> nodeOptions() {
        return exist() ? List.of("--include", directives.toString()) : List.of();
    }

    List<String> controlPlaneOptions() {
        return List.of("--password-file", password.toString(), "--token-file", tokens.toString());
    }

    private static void write(Path file, String text) {
        try {
            DataFiles.createDirectories(Objects.requireNonNull(file.getParent()));
            AtomicFile.replace(file, (text + "\n").getBytes(UTF_8));
        } catch (IOException e) {
            throw unusable(file, e);
        }
    }

    private static CliException unusable(Path file, Exception cause) {
        return new CliException(
                ExitCode.FAILED,
                "cannot use " + file + ": " + cause.getMessage(),
                "nothing was changed",
                "check the file, and run clusterctl as the user who made the cluster");
    }

    /// {@return how to log in to the nodes}
    public NodeLogin nodeLogin() {
        return new NodeLogin("", "", exist() ? passwordFile() : null, null);
    }
}
