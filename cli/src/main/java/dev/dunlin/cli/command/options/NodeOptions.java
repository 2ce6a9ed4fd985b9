// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.options;

import dev.dunlin.backup.load.staging.Staging;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Environment;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.data.DataRun;
import dev.dunlin.cli.data.ScratchNode;
import dev.dunlin.cli.local.NodeLauncher;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Which program runs a node.
public final class NodeOptions {
    private static final String PROGRAM = "dunlin-node";
    private static final String MAIN = "dev.dunlin.node.Main";

    @Option(
            names = "--node-binary",
            paramLabel = "FILE",
            description =
                    "Program to run as a node; takes redis-server's options. Default: $DUNLIN_NODE,"
                            + " else dunlin-node beside clusterctl.")
    @Nullable Path binary;

    /// {@return the command that starts a node} The image has no launcher, but has the node on the class path of clusterctl.
    public List<String> command(Environment environment) {
        boolean chosen = binary != null || !environment.variable("DUNLIN_NODE").isEmpty();
        if (chosen
                || Files.isExecutable(environment.home().resolve(PROGRAM))
                || ClassLoader.getSystemResource(MAIN.replace('.', '/') + ".class") == null) {
            return List.of(launcher(environment).binary().toAbsolutePath().toString());
        }
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "-Dio.netty.tryReflectionSetAccessible=true",
                "-Djava.io.tmpdir="
                        + Path.of(System.getProperty("java.io.tmpdir")).toAbsolutePath(),
                "-XX:+UseSerialGC",
                "-XX:-UsePerfData",
                "-XX:+ExitOnOutOfMemoryError",
                "-Xms32m",
                "-Xmx256m",
                "-XX:MaxDirectMemorySize=4g",
                "-cp",
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                        .map(entry -> Path.of(entry).toAbsolutePath().toString())
                        .collect(Collectors.joining(File.pathSeparator)),
                MAIN);
    }

    /// {@return what replays a log or measures data in a temporary node, which starts only if it is needed}
    ///
    /// @param memoryMb for that node's data; null for a share of this machine's memory
    public Staging staging(Environment environment, @Nullable Integer memoryMb, DataRun run) {
        Path scratch = environment.scratch();
        return new Staging(
                open ->
                        open.add(
                                        new ScratchNode(
                                                command(environment),
                                                scratch,
                                                memoryMb == null
                                                        ? ScratchNode.defaultMemoryBytes()
                                                        : (long) memoryMb << 20))
                                .await(),
                scratch,
                run.open(),
                run.progress());
    }

    public NodeLauncher launcher(Environment environment) {
        Path file = environment.home().resolve(PROGRAM);
        if (binary != null) {
            file = environment.workingDirectory().resolve(binary);
        } else if (!environment.variable("DUNLIN_NODE").isEmpty()) {
            file = environment.workingDirectory().resolve(environment.variable("DUNLIN_NODE"));
        }
        if (!Files.isExecutable(file)) {
            throw new CliException(
                    ExitCode.FAILED,
                    "there is no node program at " + file,
                    "nothing was started",
                    "add --node-binary FILE");
        }
        return new NodeLauncher(file);
    }
}
