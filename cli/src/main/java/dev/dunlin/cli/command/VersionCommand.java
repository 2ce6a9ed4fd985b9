// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.build.Build;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.session.Session;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/// `clusterctl version`.
@Command(name = "version", description = "Print the version of clusterctl and of its Java.")
final class VersionCommand implements Callable<Integer> {
    private final Session session;

    VersionCommand(Session session) {
        this.session = session;
    }

    /// {@return the version of this build}
    static String version() {
        return Build.VERSION;
    }

    @Override
    public Integer call() {
        session.terminal()
                .out()
                .println(
                        Advice.PROGRAM
                                + " "
                                + version()
                                + " (Java "
                                + Runtime.version()
                                + ") commit "
                                + Build.COMMIT);
        return ExitCode.OK.status();
    }
}
