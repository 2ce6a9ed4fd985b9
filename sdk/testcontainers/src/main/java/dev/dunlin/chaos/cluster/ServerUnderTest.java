// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// An executable that takes redis-server's command line.
///
/// @param kind which promises it is judged by
/// @param label short name for reports
/// @param executable absolute path
public record ServerUnderTest(ServerKind kind, String label, Path executable) {
    /// The property that names Dunlin's launcher.
    public static final String DUNLIN_PROPERTY = "dunlin.node";

    /// Where Debian's package installs redis-server, the control group.
    public static final Path REDIS_PATH = Path.of("/usr/bin/redis-server");

    /// {@return the control group}
    public static ServerUnderTest redis() {
        return new ServerUnderTest(ServerKind.REDIS, "redis", REDIS_PATH);
    }

    /// {@return another server beside Dunlin, labelled from its `--version`, such as `valkey-9.1.2`}
    public static ServerUnderTest control(Path executable) {
        Path path = executable.toAbsolutePath().normalize();
        Matcher version =
                Pattern.compile("(\\w+) server v=(\\S+)")
                        .matcher(Shell.attempt("", path.toString(), "--version").output());
        String label =
                version.find()
                        ? version.group(1).toLowerCase(Locale.ROOT) + "-" + version.group(2)
                        : String.valueOf(path.getFileName());
        return new ServerUnderTest(ServerKind.CONTROL, label, path);
    }

    /// {@return Dunlin's node, started by this launcher}
    public static ServerUnderTest dunlin(Path launcher) {
        return new ServerUnderTest(ServerKind.DUNLIN, "dunlin", launcher.toAbsolutePath());
    }

    /// Resolves `redis`, `dunlin` or a path. Dunlin's launcher is the property `dunlin.node`, else `./dunlin-node`
    /// here or one folder up. Empty when there is no such executable.
    public static Optional<ServerUnderTest> parse(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "redis" -> Optional.of(redis()).filter(ServerUnderTest::executes);
            case "dunlin" -> launcher().map(ServerUnderTest::dunlin);
            default -> {
                Path path = Path.of(text).toAbsolutePath().normalize();
                String label = path.getFileName() == null ? text : path.getFileName().toString();
                yield Optional.of(new ServerUnderTest(ServerKind.OTHER, label, path))
                        .filter(ServerUnderTest::executes);
            }
        };
    }

    /// {@return whether it has what only Dunlin has, such as one shard; a launcher with Dunlin's name counts}
    public boolean isDunlin() {
        return kind == ServerKind.DUNLIN
                || (kind == ServerKind.OTHER && executable.endsWith("dunlin-node"));
    }

    /// {@return whether the executable exists}
    public boolean executes() {
        return Files.isExecutable(executable) && Files.isRegularFile(executable);
    }

    /// {@return the command that starts one node}
    ///
    /// Nothing is saved but `nodes.conf`, unless `settings` say so: these tests are about replication and elections.
    public List<String> command(String host, int port, Path dir, ClusterSettings settings) {
        if (!settings.options().clustered()) {
            return standalone(host, port, dir, settings.directives());
        }
        boolean tls = settings.options().tls();
        List<String> command = begin(host, tls ? 0 : port, dir);
        if (tls) {
            directive(command, "tls-port", Integer.toString(port));
        }
        directive(command, "save", "");
        directive(command, "appendonly", "no");
        directive(command, "cluster-enabled", "yes");
        directive(command, "cluster-config-file", "nodes.conf");
        directive(command, "cluster-node-timeout", Long.toString(settings.nodeTimeoutMs()));
        // A shard that still has its primary must keep serving while another one is down;
        // the runs measure whether it does.
        directive(command, "cluster-require-full-coverage", "no");
        directive(command, "cluster-allow-replica-migration", "no");
        // The primary is still empty, so a sync need not wait for other replicas to join it.
        directive(command, "repl-diskless-sync-delay", "0");
        if (settings.isOneShard()) {
            directive(command, "cluster-voters", "all");
            directive(
                    command,
                    tls ? "tls-primary-port" : "primary-port",
                    Integer.toString(ClusterSettings.primaryPortOf(port)));
        }
        settings.directives().forEach((name, value) -> directive(command, name, value));
        return command;
    }

    /// {@return the command that starts a node that belongs to no cluster; `directives` win over the harness's own}
    private List<String> standalone(
            String host, int port, Path dir, Map<String, String> directives) {
        List<String> command = begin(host, port, dir);
        directives.forEach((name, value) -> directive(command, name, value));
        return command;
    }

    private List<String> begin(String host, int port, Path dir) {
        List<String> command = new ArrayList<>();
        command.add(executable.toString());
        directive(command, "port", Integer.toString(port));
        directive(command, "bind", host);
        directive(command, "dir", dir.toString());
        directive(command, "protected-mode", "no");
        directive(command, "daemonize", "no");
        return command;
    }

    private static void directive(List<String> command, String name, String value) {
        command.add("--" + name);
        command.add(value);
    }

    private static Optional<Path> launcher() {
        String property = System.getProperty(DUNLIN_PROPERTY);
        if (property != null && !property.isBlank()) {
            return Optional.of(Path.of(property)).filter(Files::isExecutable);
        }
        return List.of(Path.of("dunlin-node"), Path.of("..", "dunlin-node")).stream()
                .map(path -> path.toAbsolutePath().normalize())
                .filter(Files::isExecutable)
                .findFirst();
    }
}
