// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.pod;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// A control group with the memory controller, of cgroup v1 or v2. New groups are made only below the one of this process.
///
/// Thread: any.
public final class MemoryGroup {
    private static final Duration REMOVE_MAX = Duration.ofSeconds(30);
    private static final AtomicInteger NUMBERS = new AtomicInteger();

    private final Path directory;
    private final boolean v2;

    private MemoryGroup(Path directory, boolean v2) {
        this.directory = directory;
        this.v2 = v2;
    }

    /// {@return the group of this process, after a trial that it can have children with limits}
    public static MemoryGroup own() throws IOException, InterruptedException {
        MemoryGroup own =
                find(Path.of("/sys/fs/cgroup"), Files.readAllLines(Path.of("/proc/self/cgroup")));
        try {
            own.enableLimits();
            own.child(1L << 30).remove();
        } catch (IOException e) {
            throw new IOException(
                    "cannot set a memory limit below "
                            + own.directory
                            + " ("
                            + e
                            + "). Run as root. With cgroup v2, no other process may be in that group.",
                    e);
        }
        return own;
    }

    /// {@return the group that these lines of `/proc/PID/cgroup` name}
    public static MemoryGroup find(Path mount, List<String> memberships) throws IOException {
        for (String controller : List.of("memory", "")) {
            for (String line : memberships) {
                String[] fields = line.split(":", 3);
                if (fields[1].equals(controller)) {
                    return new MemoryGroup(
                            Path.of(mount.toString(), controller, fields[2]), controller.isEmpty());
                }
            }
        }
        throw new IOException("this kernel has no control group for memory");
    }

    /// In v2, a group whose children have limits may have no process itself. So this process moves into a child, which systemd removes with its scope.
    void enableLimits() throws IOException {
        if (v2) {
            Path runner = Files.createDirectories(directory.resolve("dunlin-scale"));
            Files.writeString(
                    runner.resolve("cgroup.procs"), Long.toString(ProcessHandle.current().pid()));
            Files.writeString(directory.resolve("cgroup.subtree_control"), "+memory");
        }
    }

    /// {@return a new group with this limit, and without swap}
    MemoryGroup child(long limitBytes) throws IOException {
        Path child =
                Files.createDirectory(
                        directory.resolve(
                                "dunlin-scale-"
                                        + ProcessHandle.current().pid()
                                        + "-"
                                        + NUMBERS.incrementAndGet()));
        try {
            Files.writeString(
                    child.resolve(v2 ? "memory.max" : "memory.limit_in_bytes"),
                    Long.toString(limitBytes));
            Path swap = child.resolve(v2 ? "memory.swap.max" : "memory.swappiness");
            if (Files.exists(swap)) {
                Files.writeString(swap, "0");
            }
        } catch (IOException e) {
            Files.delete(child);
            throw e;
        }
        return new MemoryGroup(child, v2);
    }

    /// {@return a command that enters this group, and is then replaced by the program}
    List<String> command(String program, String argument) {
        return List.of(
                "sh",
                "-c",
                "echo $$ >\"$0\" && exec \"$@\"",
                directory.resolve("cgroup.procs").toString(),
                program,
                argument);
    }

    Path directory() {
        return directory;
    }

    /// {@return the resident memory of all its processes, without files} A page that a forked child shares counts once.
    long anonymousBytes() throws IOException {
        return field("memory.stat", v2 ? "anon" : "rss");
    }

    /// {@return how many of its processes the kernel has killed for lack of memory}
    long kills() throws IOException {
        return field(v2 ? "memory.events" : "memory.oom_control", "oom_kill");
    }

    /// Removes the group. The kernel refuses that until its killed processes have ended.
    void remove() throws IOException, InterruptedException {
        Waits.retry(REMOVE_MAX, () -> Files.deleteIfExists(directory));
    }

    private long field(String file, String name) throws IOException {
        for (String line : Files.readAllLines(directory.resolve(file))) {
            if (line.startsWith(name + " ")) {
                return Long.parseLong(line.substring(name.length() + 1));
            }
        }
        throw new IOException(directory.resolve(file) + " has no field " + name);
    }
}
