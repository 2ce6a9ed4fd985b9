// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.condition.OS;

/// Leaves the calling test out if this machine lacks what it needs. The summary of the run names what was missing, and the gate fails.
public final class Needs {
    private static final String FURTHER_FOLDERS = ":/usr/local/bin:/usr/bin:/usr/sbin:/sbin";

    private Needs() {}

    /// @param what what is missing otherwise, and how to get it
    public static void that(boolean present, String what) {
        Assumptions.assumeTrue(present, what);
    }

    /// @param obstacle why the test cannot run here; empty if it can
    public static void without(Optional<String> obstacle) {
        that(obstacle.isEmpty(), obstacle.orElse(""));
    }

    /// For /proc, epoll and other system calls of Linux, and for loopback addresses other than 127.0.0.1.
    public static void linux() {
        that(OS.LINUX.isCurrentOs(), "Linux");
    }

    /// @param name a value of the directive `io-transport`
    public static void transport(String name) {
        if (name.equals("epoll") || name.equals("io_uring")) {
            linux();
        }
    }

    /// {@return the path of a program} Redis's programs are those of version 7.0; [Judge] has the others.
    public static Path program(String name) {
        return name.startsWith("redis-") ? Judge.REDIS_7_0.tool(name) : anyVersion(name);
    }

    /// {@return the path of a program, whatever its version}
    public static Path anyVersion(String name) {
        Optional<Path> found = installed(name).findFirst();
        that(found.isPresent(), name + " (sudo bin/dev setup)");
        return found.orElseThrow();
    }

    public static boolean has(String program) {
        return installed(program).findAny().isPresent();
    }

    static Stream<Path> installed(String name) {
        return Stream.of((System.getenv("PATH") + FURTHER_FOLDERS).split(":"))
                .map(folder -> Path.of(folder, name))
                .filter(Files::isExecutable);
    }

    public static boolean isRoot() {
        return System.getProperty("user.name").equals("root");
    }

    /// {@return the words that run a command as root in a new namespace, such as `--net`}
    ///
    /// Root gets no user namespace, in which it could not read a checkout in another user's home.
    public static List<String> namespace(String kind) throws IOException {
        linux();
        List<String> words =
                isRoot() ? List.of("unshare", kind) : List.of("unshare", "--map-root-user", kind);
        that(Programs.result("", words, "true").status() == 0, "the right to run " + words);
        return words;
    }
}
