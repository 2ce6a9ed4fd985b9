// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import dev.dunlin.cli.base.Environment;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.base.Terminal;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.local.ClusterDirectory;
import dev.dunlin.cli.local.LocalState;
import dev.dunlin.cli.local.ManagedProcess;
import dev.dunlin.controlplane.v1.ClusterServiceGrpc;
import dev.dunlin.controlplane.v1.ClusterStatus;
import dev.dunlin.controlplane.v1.GetStatusRequest;
import dev.dunlin.controlplane.v1.Node;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.Reader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/// Runs the usual commands against a stand-in for a control plane. The launcher records the classes
/// that this loads, so that later runs start faster.
@Command(name = "warm-up", hidden = true, description = "Load what other commands need.")
final class WarmUpCommand implements Callable<Integer> {
    private static final List<String> COMMANDS =
            List.of(
                    "--help",
                    "reshard --help",
                    "version",
                    "completion bash",
                    "status",
                    "status -o json");

    @Override
    public Integer call() throws IOException {
        Server server =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .addService(new OneNode())
                        .build()
                        .start();
        Path directory = Files.createTempDirectory("clusterctl-warm-up");
        try {
            int port = server.getPort();
            var process =
                    new ManagedProcess(
                            "controlplane", ManagedProcess.Kind.CONTROL_PLANE, port, 1, 0, 0, 0);
            new ClusterDirectory(directory)
                    .save(
                            new LocalState(
                                    LocalState.VERSION,
                                    0,
                                    0,
                                    0,
                                    port,
                                    0,
                                    false,
                                    true,
                                    directory,
                                    null,
                                    Map.of(),
                                    List.of(process)));
            return runAll(directory);
        } finally {
            server.shutdownNow();
            Files.deleteIfExists(directory.resolve(ClusterDirectory.STATE_FILE));
            Files.delete(directory);
        }
    }

    private static int runAll(Path directory) {
        var sink = new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8);
        var terminal =
                new Terminal(
                        new BufferedReader(Reader.nullReader()),
                        sink,
                        System.err,
                        false,
                        false,
                        false,
                        false,
                        0);
        var session =
                new Session(
                        terminal, new Environment(directory, directory, Map.of("DUNLIN_DIR", ".")));
        for (String command : COMMANDS) {
            String[] args = command.split(" ", -1);
            int status = Commands.commandLine(session, args).execute(args);
            if (status != ExitCode.OK.status()) {
                return status;
            }
        }
        return ExitCode.OK.status();
    }

    private static final class OneNode extends ClusterServiceGrpc.ClusterServiceImplBase {
        @Override
        public void getStatus(GetStatusRequest request, StreamObserver<ClusterStatus> reply) {
            reply.onNext(
                    ClusterStatus.newBuilder().addNodes(Node.newBuilder().setHost("h")).build());
            reply.onCompleted();
        }
    }
}
