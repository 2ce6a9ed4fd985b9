// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.options;

import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.service.FollowerService;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Environment;
import dev.dunlin.cli.context.Context;
import dev.dunlin.cli.context.ContextStore;
import dev.dunlin.cli.context.ContextWatch;
import dev.dunlin.cli.data.DataRun;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The probes and metrics of a follower.
public final class ServiceOptions {
    private static final int PORT_MAX = 65_535;

    @Option(
            names = "--http-port",
            paramLabel = "PORT",
            description = "Serve the follower's /live, /ready and /metrics on this port.")
    @Nullable Integer port;

    @Option(
            names = "--http-bind",
            paramLabel = "ADDRESS",
            description = "The address for --http-port, which has no login. Default: 127.0.0.1.")
    @Nullable String bind;

    public boolean isGiven() {
        return port != null || bind != null;
    }

    /// Lets a follower notice that a context is replaced, until the run ends.
    ///
    /// @param obstacle see [ContextWatch]
    public static void watch(
            Environment environment,
            Optional<Context> context,
            Servers servers,
            String obstacle,
            DataRun run) {
        context.filter(_ -> servers.isForOneCluster())
                .ifPresent(started ->
                        run.open()
                                .add(
                                        new ContextWatch(
                                                new ContextStore(environment),
                                                started,
                                                servers,
                                                obstacle,
                                                run.progress().notices())));
    }

    /// Runs a follower until Ctrl-C or SIGTERM. {@return the same as [FollowerService#run]}
    public <T> Optional<T> run(DataRun run, FollowerService service, FollowerService.Work<T> work)
            throws IOException {
        InetSocketAddress address = isGiven() ? address() : null;
        run.onSignal(() -> {
            service.stop();
            return true;
        });
        return service.run(address, work);
    }

    private InetSocketAddress address() {
        if (port == null || port < 1 || port > PORT_MAX) {
            throw CliException.usage(
                    "the probes need an --http-port from 1 to " + PORT_MAX, "add --http-port 9122");
        }
        return new InetSocketAddress(bind == null ? "127.0.0.1" : bind, port);
    }
}
