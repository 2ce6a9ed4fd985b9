// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.process;

import dev.dunlin.formats.memory.CBytes;
import dev.dunlin.formats.memory.CLibrary;
import dev.dunlin.node.config.ProcessDirectives;
import dev.dunlin.node.config.Settings;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// `daemonize`. A JVM cannot fork, so it starts a second one with the same options, which leaves the terminal's session.
///
/// The first process forwards the standard error of the second until the second listens. So a
/// failed start prints its reason, and exits with status 1.
///
/// Thread: the main thread.
public final class Daemon {
    private static final String MARK = "dunlin.daemon";

    /// The last byte on the error output of a daemon that has started.
    private static final int STARTED = 0;

    private static final int O_RDWR = 2;
    private static final int STANDARD_STREAMS = 3;

    private Daemon() {}

    /// {@return whether this process has to start a daemon instead of nodes}
    public static boolean isWanted(Settings settings) {
        return settings.get(ProcessDirectives.DAEMONIZE)
                && !isThisProcess()
                && !Supervisor.isSystemd(settings);
    }

    static boolean isThisProcess() {
        return Boolean.getBoolean(MARK);
    }

    /// Starts the daemon and waits until it listens, or has ended.
    ///
    /// @param input what this process has read from its standard input
    /// @return the exit status for this process
    public static int start(Class<?> main, List<String> arguments, byte[] input)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(
                List.of(
                        "-D" + MARK + "=true",
                        "-cp",
                        System.getProperty("java.class.path"),
                        main.getName()));
        command.addAll(arguments);
        var builder = new ProcessBuilder(command).redirectOutput(ProcessBuilder.Redirect.DISCARD);
        // The command line already has their options, and an agent must not be loaded twice.
        builder.environment()
                .keySet()
                .removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
        Process daemon = builder.start();
        try (var in = daemon.getOutputStream()) {
            in.write(input);
        }
        try (var errors = daemon.getErrorStream()) {
            for (int next = errors.read(); next >= 0; next = errors.read()) {
                if (next == STARTED) {
                    return 0;
                }
                System.err.write(next);
            }
        }
        System.err.println(
                "The daemon exited with status "
                        + daemon.waitFor()
                        + "; --daemonize no shows its output.");
        return 1;
    }

    /// If this process is the daemon: leaves the session, and lets the process that started it end.
    public static void detach() {
        if (!isThisProcess()) {
            return;
        }
        CLibrary.function("setsid").call(0, 0, 0);
        System.err.write(STARTED);
        System.err.flush();
        try (var name = new CBytes("/dev/null")) {
            int nothing = (int) CLibrary.function("open").call(name.address(), O_RDWR, 0);
            for (int stream = 0; stream < STANDARD_STREAMS; stream++) {
                CLibrary.function("dup2").call(nothing, stream, 0);
            }
            CLibrary.function("close").call(nothing, 0, 0);
        }
    }
}
