// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.tools;

import dev.dunlin.base.text.Escapes;
import dev.dunlin.clusterbus.store.NodesConfException;
import dev.dunlin.clusterbus.store.NodesConfFile;
import dev.dunlin.clusterbus.transport.BusSecrets;
import dev.dunlin.node.acl.Catalog;
import dev.dunlin.node.acl.UserSources;
import dev.dunlin.node.acl.Users;
import dev.dunlin.node.config.AccessDirectives;
import dev.dunlin.node.config.ConfigFile;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.IgnoredDirectives;
import dev.dunlin.node.config.NetworkDirectives;
import dev.dunlin.node.config.Setting;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.config.TextFiles;
import dev.dunlin.node.heap.HeapAccount;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// `dunlin-node check-config`: reads a configuration and its users as a start does, but lists all problems and starts nothing.
///
/// Thread: one.
public final class CheckConfig {
    static final String USAGE =
            """
            Usage: dunlin-node check-config <redis.conf|->

            Checks a configuration file, the files that it includes, its ACL file and its nodes.conf,
            and the text of its password and certificate files, if they are readable. Nothing is changed.
            Prints "error: ..." for each line that would keep a node from starting, and "warning: ..."
            for each directive or ACL rule that has no effect. "-" reads the standard input, and no nodes.conf.

            Exit status: 0 without errors, 1 with errors.

            Example:
              dunlin-node check-config /etc/redis/redis.conf
            """;

    private CheckConfig() {}

    /// Runs the tool.
    ///
    /// @param words what follows `check-config`
    /// @param commands the names that ACL rules can use
    /// @return the exit status
    public static int run(List<String> words, Catalog commands, InputStream in, PrintStream out) {
        if (words.size() != 1 || words.getFirst().startsWith("--")) {
            out.print(USAGE);
            return words.equals(List.of("--help")) ? 0 : 1;
        }
        var settings = new Settings();
        List<String> errors = new ArrayList<>(ConfigFile.problems(words.getFirst(), in, settings));
        Optional.ofNullable(NetworkDirectives.unprotectedBus(settings)).ifPresent(errors::add);
        List<String> warnings = new ArrayList<>();
        IgnoredDirectives.of(settings)
                .forEach((name, reason) -> warnings.add(name + " has no effect: " + reason));
        var users =
                new UserSources(new Users(commands, () -> false, HeapAccount.ofNode()), settings);
        try {
            users.check(errors::add, warnings::add);
        } catch (IOException e) {
            errors.add("cannot read the ACL file " + e.getMessage());
        }
        checkSecretFiles(settings, errors);
        // The standard input may have the configuration of another machine.
        if (settings.get(Directives.CLUSTER_ENABLED) && !words.getFirst().equals("-")) {
            checkNodesConf(settings, errors, warnings);
        }
        errors.forEach(text -> out.println("error: " + printable(text)));
        warnings.forEach(text -> out.println("warning: " + printable(text)));
        if (errors.isEmpty()) {
            out.println("A node accepts this configuration.");
        }
        return errors.isEmpty() ? 0 : 1;
    }

    /// A file that is missing or protected is no error, because a configuration is often checked before its secrets are installed.
    private static void checkSecretFiles(Settings settings, List<String> errors) {
        var passwordFiles =
                List.of(AccessDirectives.REQUIRE_PASS_FILE, AccessDirectives.MASTER_AUTH_FILE);
        for (Setting<String> directive :
                Stream.concat(passwordFiles.stream(), NetworkDirectives.SHARED_FILES.stream())
                        .toList()) {
            Path file = NetworkDirectives.path(settings, directive);
            if (file == null || !Files.isRegularFile(file) || !Files.isReadable(file)) {
                continue;
            }
            try {
                String text = TextFiles.readEdited(file);
                if (passwordFiles.contains(directive)) {
                    var _ = TextFiles.passwords(text).all();
                } else if (directive.equals(NetworkDirectives.CLUSTER_BUS_SECRET_FILE)) {
                    var _ = BusSecrets.read(file);
                }
            } catch (IOException e) {
                errors.add(directive.name() + ": " + e.getMessage());
            }
        }
    }

    private static void checkNodesConf(
            Settings settings, List<String> errors, List<String> warnings) {
        Path file = settings.path(Directives.CLUSTER_CONFIG_FILE);
        try {
            NodesConfFile.checkText(file, settings.get(NetworkDirectives.TLS_CLUSTER));
        } catch (NodesConfException e) {
            errors.add(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            warnings.add(file + " was not checked, because it cannot be read: " + e);
        }
    }

    private static String printable(String text) {
        return Escapes.hex(text, Character::isISOControl);
    }
}
