// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node;

import dev.dunlin.base.UserData;
import dev.dunlin.base.build.Build;
import dev.dunlin.base.names.JvmNameCache;
import dev.dunlin.clusterbus.store.NodesConfException;
import dev.dunlin.node.acl.Catalog;
import dev.dunlin.node.command.table.CommandTable;
import dev.dunlin.node.config.BufferShares;
import dev.dunlin.node.config.CommandLine;
import dev.dunlin.node.config.ConfigException;
import dev.dunlin.node.config.ConfigFile;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.ImageDefaults;
import dev.dunlin.node.config.ProcessDirectives;
import dev.dunlin.node.config.Setting;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.config.Version;
import dev.dunlin.node.memory.MemoryBudget;
import dev.dunlin.node.memory.PlatformWatch;
import dev.dunlin.node.memory.ProcessLimit;
import dev.dunlin.node.process.Daemon;
import dev.dunlin.node.process.ProcessLog;
import dev.dunlin.node.server.Families;
import dev.dunlin.node.tools.CheckAof;
import dev.dunlin.node.tools.CheckConfig;
import dev.dunlin.node.tools.CheckRdb;
import dev.dunlin.node.warmup.Recording;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts one or more data nodes: `dunlin-node [redis.conf] [--directive value ...]`, with the same arguments as redis-server.
public final class Main {

    private static final Path ROOT = Path.of("/");

    private Main() {}

    public static void main(String[] args) throws InterruptedException {
        // Other programs parse this program's output, and some locales do not use ASCII digits.
        Locale.setDefault(Locale.ROOT);
        JvmNameCache.turnOff();
        List<String> words = List.of(args);
        if (words.size() == 1 && (words.contains("-v") || words.contains("--version"))) {
            System.out.println(
                    "Dunlin node v="
                            + Build.VERSION
                            + " redis="
                            + Version.REDIS
                            + " bits=64 commit="
                            + Build.COMMIT);
            return;
        }
        if (words.size() == 1 && (words.contains("-h") || words.contains("--help"))) {
            System.out.print(Usage.TEXT);
            return;
        }
        if (!words.isEmpty() && words.getFirst().equals("check-aof")) {
            var answers =
                    new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            System.exit(CheckAof.run(words.subList(1, words.size()), System.out, answers));
        }
        if (!words.isEmpty() && words.getFirst().equals("check-rdb")) {
            System.exit(CheckRdb.run(words.subList(1, words.size()), System.out));
        }
        if (!words.isEmpty() && words.getFirst().equals("check-config")) {
            Catalog commands = new CommandTable(Families.all()).catalog();
            System.exit(
                    CheckConfig.run(
                            words.subList(1, words.size()), commands, System.in, System.out));
        }
        System.exit(run(words));
    }

    /// {@return the exit status: 0 after a signal or SHUTDOWN, 1 when a node could not start or had to stop by itself}
    private static int run(List<String> words) throws InterruptedException {
        if (words.size() == 1 && words.contains("--warm-up")) {
            return warmUp();
        }
        try {
            var limit =
                    ProcessLimit.read(
                            System.getenv("DUNLIN_MEMORY"),
                            ManagementFactory.getRuntimeMXBean().getInputArguments(),
                            ROOT);
            MemoryBudget.limitProcess(limit);
            BufferShares.ofProcess().sizePool();
            byte[] input =
                    readsInput(words)
                            ? System.in.readNBytes(ConfigFile.INPUT_BYTES_MAX + 1)
                            : new byte[0];
            if (input.length > ConfigFile.INPUT_BYTES_MAX) {
                throw new ConfigException(
                        "Fatal error, the configuration on stdin is larger than 16 MB");
            }
            CommandLine line = CommandLine.parse(words, new ByteArrayInputStream(input));
            Settings settings = line.settings();
            if (Daemon.isWanted(settings)) {
                if (settings.get(ProcessDirectives.LOG_FILE).isEmpty()
                        && !settings.get(ProcessDirectives.SYSLOG_ENABLED)) {
                    System.err.println(
                            "The log of the daemon is discarded; set logfile to keep it.");
                }
                return Daemon.start(Main.class, words, input);
            }
            openLog(settings);
            warnOfSecrets(words, settings);
            if (Boolean.getBoolean(ImageDefaults.PROPERTY)) {
                ImageDefaults.apply(line, readsInput(words));
            }
            shareMemory(limit, line.each());
            return new NodeProcess(line).run();
        } catch (ConfigException e) {
            System.err.println(e.getMessage());
        } catch (IOException | InvalidPathException | NodesConfException | OutOfMemoryError e) {
            System.err.println("dunlin-node cannot start: " + e.getMessage());
            if (ProcessLog.installed().filter(ProcessLog::isConsole).isEmpty()) {
                log().error("not started reason=\"{}\"", e.getMessage());
            }
        } catch (RuntimeException | LinkageError e) {
            // The threads of a half-started node would keep the process alive.
            log().error("the process ends because of an unexpected error", e);
        }
        return 1;
    }

    private static void shareMemory(ProcessLimit limit, List<Settings> nodes) {
        if (limit.limitBytes() < limit.givenBytes()) {
            log().warn(
                            "the control group allows less memory than DUNLIN_MEMORY or the chart says, so its limit is used limit_bytes={} given_bytes={}",
                            limit.limitBytes(),
                            limit.givenBytes());
        }
        if (limit.limitBytes() != ProcessLimit.UNKNOWN) {
            PlatformWatch.start(limit, ROOT);
        }
        if (limit.lends()) {
            long maxMemory =
                    nodes.stream()
                            .mapToLong(node ->
                                    Math.min(limit.limitBytes(), node.get(Directives.MAX_MEMORY)))
                            .sum();
            MemoryBudget.fixShares(limit, maxMemory);
            log().info(
                            "buffers use the memory that is free limit_bytes={} request_limit_bytes={}",
                            limit.limitBytes(),
                            BufferShares.ofProcess().requestBytes());
        }
    }

    /// Not a field, so that the tools and `--version` do not wait for Logback to start.
    private static Logger log() {
        return LoggerFactory.getLogger(Main.class);
    }

    private static boolean readsInput(List<String> words) {
        return !words.isEmpty() && (words.getFirst().equals("-") || words.getLast().equals("-"));
    }

    private static void openLog(Settings settings) throws IOException {
        UserData.hide(settings.get(ProcessDirectives.HIDE_USER_DATA));
        Optional<ProcessLog> log = ProcessLog.installed();
        if (log.isPresent()) {
            log.get().open(settings);
        } else {
            log().warn(
                            "logging directives have no effect, because Logback has a configuration file");
        }
        Thread.setDefaultUncaughtExceptionHandler(
                (_, cause) -> log().error("thread has failed", cause));
    }

    /// Redis hides its arguments by changing its title, which a JVM cannot do.
    private static void warnOfSecrets(List<String> words, Settings settings) {
        for (String word : words) {
            Setting<?> setting =
                    word.startsWith("--")
                            ? settings.find(word.substring(2).split(" ", 2)[0])
                            : null;
            if (setting != null
                    && setting.type().isSecret()
                    && !setting.name().equals("masteruser")
                    && !settings.text(setting).isEmpty()) {
                log().warn(
                                "every user of this machine can read the argument --{}; put it in a file instead",
                                setting);
            }
        }
    }

    private static int warmUp() {
        BufferShares.ofProcess().sizePool();
        try {
            Recording.run();
            return 0;
        } catch (IOException e) {
            System.err.println("dunlin-node cannot warm up: " + e.getMessage());
            return 1;
        }
    }
}
