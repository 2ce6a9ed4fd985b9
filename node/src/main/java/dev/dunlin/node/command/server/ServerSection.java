// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.server;

import dev.dunlin.base.build.Build;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.services.NodeServices;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.NetworkDirectives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.observe.InfoText;
import dev.dunlin.node.observe.Observation;
import dev.dunlin.node.process.Supervisor;
import java.nio.file.Path;
import java.util.Objects;

/// INFO's section about the process.
///
/// Thread: the node's loop.
final class ServerSection {
    private static final long SECONDS_PER_DAY = 86_400;
    private static final int HZ = 10;
    private static final String OPERATING_SYSTEM = operatingSystem();
    private static final String EXECUTABLE = ProcessHandle.current().info().command().orElse("");

    private ServerSection() {}

    static void write(InfoText text, CommandContext ctx, boolean showsCluster) {
        NodeServices services = ctx.services();
        Settings settings = services.settings();
        Observation observation = services.observation();
        Path file = settings.file();
        long uptimeSeconds = (ctx.steadyMs() - observation.startMs()) / 1000;
        text.field("redis_version", settings.get(Directives.REDIS_VERSION))
                .field("redis_git_sha1", "00000000")
                .field("redis_git_dirty", 0)
                .field("redis_build_id", "0")
                .field("redis_mode", showsCluster ? "cluster" : "standalone")
                .field("os", OPERATING_SYSTEM)
                .field("arch_bits", 64)
                .field("monotonic_clock", "System.nanoTime")
                .field("multiplexing_api", observation.transport())
                .field("atomicvar_api", "java")
                .field("gcc_version", "0.0.0")
                .field("process_id", ProcessHandle.current().pid())
                .field("process_supervised", Supervisor.isSystemd(settings) ? "systemd" : "no")
                .field("run_id", observation.runId())
                .field("tcp_port", settings.get(Directives.PORT))
                .field("server_time_usec", ctx.unixMs() * 1000)
                .field("uptime_in_seconds", uptimeSeconds)
                .field("uptime_in_days", uptimeSeconds / SECONDS_PER_DAY)
                .field("hz", HZ)
                .field(
                        "configured_hz",
                        (Integer) settings.get(Objects.requireNonNull(settings.find("hz"))))
                .field("lru_clock", ctx.keyspace().access().clock())
                .field("executable", EXECUTABLE)
                .field("config_file", file == null ? "" : file.toString())
                .field("io_threads_active", 0);
        if (services.shutdown().isUnderWay()) {
            text.field("shutdown_in_milliseconds", services.shutdown().leftMs(ctx.steadyMs()));
        }
        listeners(text, settings);
        text.field("availability_zone", settings.get(Directives.AVAILABILITY_ZONE))
                .field("dunlin_version", Build.VERSION)
                .field("dunlin_commit", Build.COMMIT);
    }

    /// Each kind has its own number, whichever others there are.
    private static void listeners(InfoText text, Settings settings) {
        int port = settings.get(Directives.PORT);
        int tlsPort = settings.get(NetworkDirectives.TLS_PORT);
        String unixSocket = settings.get(NetworkDirectives.UNIX_SOCKET);
        String addresses = ",bind=" + String.join(",bind=", settings.get(Directives.BIND));
        if (port != 0) {
            text.field("listener0", "name=tcp" + addresses + ",port=" + port);
        }
        if (!unixSocket.isEmpty()) {
            text.field("listener1", "name=unix,bind=" + unixSocket);
        }
        if (tlsPort != 0) {
            text.field("listener2", "name=tls" + addresses + ",port=" + tlsPort);
        }
    }

    private static String operatingSystem() {
        String architecture = System.getProperty("os.arch");
        return String.join(
                " ",
                System.getProperty("os.name"),
                System.getProperty("os.version"),
                architecture.equals("amd64") ? "x86_64" : architecture);
    }
}
