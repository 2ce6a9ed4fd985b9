// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane;

import dev.dunlin.base.build.Build;
import dev.dunlin.base.cluster.Hosts;
import dev.dunlin.base.names.JvmNameCache;
import dev.dunlin.controlplane.kubernetes.KubernetesPlatform;
import dev.dunlin.controlplane.reconcile.Platform;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/// Runs the control plane as a separate process, until it gets SIGTERM.
public final class Main {
    private static final int EXIT_FAILED = 1;
    private static final int EXIT_USAGE = 2;

    private Main() {}

    static void main(String[] args) throws InterruptedException {
        // The output is parsed by programs, and some locales use non-ASCII digits.
        Locale.setDefault(Locale.ROOT);
        JvmNameCache.turnOff();
        if (List.of(args).contains("--help") || List.of(args).contains("-h")) {
            System.out.print(Flags.usage());
            return;
        }
        if (List.of(args).equals(List.of("--version"))) {
            System.out.println("dunlin-controlplane " + Build.VERSION + " commit " + Build.COMMIT);
            return;
        }
        Options options;
        try {
            options = Options.parse(System.getenv(), args);
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage() + "\n\n" + Flags.usage());
            System.exit(EXIT_USAGE);
            return;
        }
        setUpLog(options.logFormat());
        var log = LoggerFactory.getLogger(Main.class);
        try {
            var controlPlane = ControlPlane.listen(options, desiredState(options));
            Runtime.getRuntime().addShutdownHook(new Thread(controlPlane::close, "stop"));
            log.info(
                    "control plane ready host={} port={} data_dir={} seeds={}",
                    Hosts.canonical(options.listen().getHostString()),
                    controlPlane.port(),
                    options.dataDirectory(),
                    options.seeds());
            controlPlane.awaitTermination();
        } catch (IOException e) {
            log.error(
                    "cannot start on {}: {}{}",
                    options.listen(),
                    e.getMessage(),
                    e.getCause() == null ? "" : " (" + e.getCause() + ")");
            System.exit(EXIT_FAILED);
        }
    }

    private static void setUpLog(String format) {
        System.getProperties().putIfAbsent("logback.configurationFile", "controlplane-logback.xml");
        System.setProperty("dunlin.log.format", format);
        // gRPC and the JDK would write lines of their own format.
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
    }

    private static Optional<ControlPlane.DesiredState> desiredState(Options options) {
        return Optional.ofNullable(options.layout())
                .map(layout ->
                        new ControlPlane.DesiredState(
                                layout,
                                options.kubernetes() == null
                                        ? Platform.NONE
                                        : KubernetesPlatform.ofThisPod(options.kubernetes())));
    }
}
