// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.formats.codec.ConfigWords;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The arguments that a node is started with, as redis-server takes them: `[redis.conf] [--directive value ...] [-]`.
///
/// The file is read first, then the standard input if `-` asks for it, then the options; the last word about a directive counts. An option
/// is a line of configuration: `--save 60 1` is `save "60" "1"`.
///
/// @param nodes how many nodes the process hosts (`--nodes`)
/// @param settings of the first of them
public record CommandLine(int nodes, Settings settings) {
    private static final int NODES_MAX = 1024;
    private static final String NODES = "--nodes";

    /// The directives whose value is one higher for each further node.
    private static final List<Setting<Integer>> PORTS =
            List.of(
                    Directives.PORT,
                    NetworkDirectives.TLS_PORT,
                    NetworkDirectives.PRIMARY_PORT,
                    NetworkDirectives.TLS_PRIMARY_PORT,
                    NetworkDirectives.REPLICA_PORT,
                    NetworkDirectives.TLS_REPLICA_PORT,
                    NetworkDirectives.PRIMARY_ANNOUNCE_PORT,
                    NetworkDirectives.PRIMARY_ANNOUNCE_TLS_PORT,
                    NetworkDirectives.SENTINEL_ANNOUNCE_PORT,
                    NetworkDirectives.SENTINEL_ANNOUNCE_TLS_PORT,
                    NetworkDirectives.REPLICA_ANNOUNCE_TLS_PORT,
                    NetworkDirectives.SENTINEL_PORT,
                    NetworkDirectives.TLS_SENTINEL_PORT,
                    NetworkDirectives.STANDALONE_PORT,
                    NetworkDirectives.TLS_STANDALONE_PORT,
                    NetworkDirectives.STANDALONE_ANNOUNCE_PORT,
                    NetworkDirectives.STANDALONE_ANNOUNCE_TLS_PORT,
                    NetworkDirectives.EXTERNAL_PORT,
                    NetworkDirectives.TLS_EXTERNAL_PORT,
                    Directives.HTTP_PORT,
                    Directives.HTTP_ACTIVE_PORT,
                    Directives.CLUSTER_PORT,
                    Directives.CLUSTER_ANNOUNCE_PORT,
                    Directives.CLUSTER_ANNOUNCE_TLS_PORT,
                    Directives.CLUSTER_ANNOUNCE_BUS_PORT,
                    Directives.REPLICA_ANNOUNCE_PORT);

    /// Reads arguments, file and standard input.
    ///
    /// @throws ConfigException with the text to be shown
    public static CommandLine parse(List<String> arguments, InputStream stdin)
            throws ConfigException {
        var parser = new Parser();
        for (int i = 0; i < arguments.size(); i++) {
            i += parser.take(arguments, i);
        }
        var settings = new Settings();
        var lines = new ConfigFile(settings);
        if (parser.file != null) {
            Path file = Path.of(parser.file).toAbsolutePath().normalize();
            lines.load(ConfigFile.read(file), file.toString());
            settings.file(file);
        }
        byte[] input = parser.readsStdin ? readAll(stdin) : new byte[0];
        if (parser.readsStdin) {
            lines.load(ConfigFile.ofInput(input), "the standard input");
        }
        lines.load(parser.options.toString(), "the arguments");
        lines.check();
        // A pipe cannot be read twice.
        if (parser.file != null && Files.isRegularFile(Path.of(parser.file))) {
            settings.origin(() -> parse(arguments, new ByteArrayInputStream(input)).settings());
        }
        return new CommandLine(parser.nodes, settings);
    }

    private static byte[] readAll(InputStream stdin) throws ConfigException {
        try {
            return stdin.readAllBytes();
        } catch (IOException e) {
            throw new ConfigException("Fatal error, can't read the configuration from stdin");
        }
    }

    /// Turns options into lines.
    private static final class Parser {
        private @Nullable String file;
        private boolean readsStdin;
        private int nodes = 1;
        private final StringBuilder options = new StringBuilder();

        /// A value that begins with `--` is one when it directly follows its option, so that a password may begin so.
        private boolean optionHasValue = true;

        /// {@return how many arguments after `i` were taken too}
        int take(List<String> arguments, int i) throws ConfigException {
            String argument = arguments.get(i);
            boolean last = i == arguments.size() - 1;
            if (i == 0 && !argument.startsWith("-")) {
                file = argument;
            } else if (argument.equals("-") && (i == 0 || last)) {
                readsStdin = true;
            } else if (optionHasValue && argument.equals(NODES)) {
                nodes = nodeCount(last ? "" : arguments.get(i + 1));
                return 1;
            } else if (optionHasValue && argument.startsWith("--")) {
                option(argument, last ? null : arguments.get(i + 1));
            } else {
                options.append(ConfigWords.quote(argument)).append(' ');
                optionHasValue = true;
            }
            return 0;
        }

        private void option(String argument, @Nullable String next) {
            if (!options.isEmpty()) {
                options.append('\n');
            }
            options.append(new String(argument.substring(2).getBytes(UTF_8), ISO_8859_1))
                    .append(' ');
            // `--port 6380` may be one argument; then its value has been given.
            optionHasValue = argument.strip().indexOf(' ') >= 0;
            boolean emptySave =
                    argument.equalsIgnoreCase("--save") && (next == null || next.startsWith("--"));
            if (emptySave) {
                options.append("\"\"");
                optionHasValue = true;
            }
        }

        private static int nodeCount(String word) throws ConfigException {
            try {
                return (int) ConfigNumbers.integer(word, 1, NODES_MAX);
            } catch (IllegalArgumentException e) {
                throw new ConfigException(
                        "--nodes takes the number of nodes in this process, 1 to " + NODES_MAX);
            }
        }
    }

    /// {@return the settings of each node: ports follow each other, and each has a directory of its own when there are several}
    ///
    /// @throws ConfigException when the ports do not suffice
    public List<Settings> each() throws ConfigException {
        if (nodes == 1) {
            return List.of(settings);
        }
        if (NetworkDirectives.mainPort(settings) == 0) {
            throw tooFewPorts(Directives.PORT);
        }
        List<Settings> all = new ArrayList<>();
        for (int i = 0; i < nodes; i++) {
            all.add(ofNode(i));
        }
        return all;
    }

    private Settings ofNode(int i) throws ConfigException {
        int first = NetworkDirectives.mainPort(settings);
        Settings own = settings.copy();
        own.nodesInProcess(nodes);
        for (Setting<Integer> port : PORTS) {
            int base = settings.get(port);
            if (base + i > 65535) {
                throw tooFewPorts(port);
            }
            own.set(port, base == 0 ? 0 : base + i);
        }
        own.set(
                Directives.DIR,
                Path.of(settings.get(Directives.DIR), "node-" + (first + i)).toString());
        NetworkDirectives.SHARED_FILES.forEach(file -> keepPath(own, file, ""));
        keepPath(own, NetworkDirectives.UNIX_SOCKET, "." + (first + i));
        own.origin(() -> new CommandLine(nodes, settings.readAgain()).ofNode(i));
        return own;
    }

    /// A relative path starts at the `dir` that was given, not at the node's own.
    private void keepPath(Settings own, Setting<String> directive, String suffix) {
        Path path = NetworkDirectives.path(settings, directive);
        if (path != null) {
            own.set(directive, path + suffix);
        }
    }

    private ConfigException tooFewPorts(Setting<Integer> port) {
        return new ConfigException(
                "--nodes " + nodes + " needs as many ports from --" + port + " on, up to 65535");
    }
}
