// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli;

import dev.dunlin.base.names.JvmNameCache;
import dev.dunlin.cli.base.Environment;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.base.Terminal;
import dev.dunlin.cli.command.Commands;
import dev.dunlin.cli.command.session.Session;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.Locale;

/// clusterctl: starts, watches and changes clusters.
public final class ClusterCtl {
    private ClusterCtl() {}

    static void main(String[] args) {
        // The output is parsed by programs, and some locales use non-ASCII digits.
        Locale.setDefault(Locale.ROOT);
        if (System.getProperty("logback.configurationFile") == null) {
            System.setProperty("logback.configurationFile", "cli-logback.xml");
        }
        JvmNameCache.turnOff();
        shortenStart();
        int status = run(systemTerminal(), Environment.system(), args);
        // System.exit searches every jar for a logger, so it is called only if returning will not
        // do.
        if (status != ExitCode.OK.status() || Thread.activeCount() > 1) {
            System.exit(status);
        }
    }

    /// Runs one command. {@return its exit status}
    public static int run(Terminal terminal, Environment environment, String... args) {
        // As in kubectl, the context may come before the command.
        int first =
                args.length == 0
                        ? 0
                        : args[0].equals("--context")
                                ? 2
                                : args[0].startsWith("--context=") ? 1 : 0;
        if (first > 0 && args.length > first && !args[first].startsWith("-")) {
            String[] moved = args.clone();
            Collections.rotate(Arrays.asList(moved).subList(0, first + 1), 1);
            return run(terminal, environment, moved);
        }
        if (args.length == 1 && args[0].equals("--version")) {
            return run(terminal, environment, "version");
        }
        if (args.length > 0 && args[0].equals("help")) {
            return args.length == 1
                    ? run(terminal, environment, "--help")
                    : run(terminal, environment, args[1], "--help");
        }
        return Commands.execute(new Session(terminal, environment), args);
    }

    /// Turns off what libraries would set up at each start, although no command needs it.
    private static void shortenStart() {
        System.setProperty("picocli.disable.closures", "true");
        System.setProperty(
                "picocli.converters.excludes", "java.sql.*,java.time.(?!Duration|Instant).*");
        System.setProperty("io.netty.transport.noNative", "true");
    }

    /// Java cannot tell which streams are terminals, so the launcher says so: `-Ddunlin.tty=012`
    /// names the descriptors, and `-Ddunlin.columns=80` is the width of stdout.
    static Terminal systemTerminal() {
        String tty = System.getProperty("dunlin.tty", "");
        boolean out = tty.contains("1");
        boolean err = tty.contains("2");
        return new Terminal(
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)),
                new PrintStream(System.out, false, StandardCharsets.UTF_8),
                System.err,
                tty.contains("0") && err,
                out,
                err,
                out && System.getenv("NO_COLOR") == null,
                out ? Integer.getInteger("dunlin.columns", 0) : 0);
    }
}
