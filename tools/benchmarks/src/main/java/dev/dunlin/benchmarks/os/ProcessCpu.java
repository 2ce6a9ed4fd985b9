// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.os;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The CPU time of every thread of one process, to the nanosecond, from `/proc/PID/task/*/schedstat`.
///
/// @param nanosByThread time on a core so far, by thread id
public record ProcessCpu(Map<Long, Long> nanosByThread) {
    private static final String COMPILER_NAME = " CompilerThre";

    // Fields of /proc/PID/stat, counted from the one after the name.
    private static final int CHILDREN_USER_TICKS = 13;
    private static final int CHILDREN_SYSTEM_TICKS = 14;

    /// {@return the current times; empty when the process is gone}
    public static ProcessCpu of(long pid) throws IOException {
        return of(pid, "");
    }

    /// {@return the same for the JIT compilers of a JVM; empty for another program}
    public static ProcessCpu ofCompilers(long pid) throws IOException {
        return of(pid, COMPILER_NAME);
    }

    /// {@return whether a thread runs or waits for a core}
    ///
    /// @param compilers whether to look at the JIT compilers, or at all other threads
    static boolean isRunning(long pid, boolean compilers) throws IOException {
        for (Path thread : threads(pid)) {
            try {
                String stat = Files.readString(thread.resolve("stat"));
                if (stat.contains(COMPILER_NAME) == compilers
                        && stat.charAt(stat.lastIndexOf(')') + 2) == 'R') {
                    return true;
                }
            } catch (IOException e) {
                if (Files.exists(thread)) {
                    throw e;
                }
            }
        }
        return false;
    }

    private static ProcessCpu of(long pid, String namePart) throws IOException {
        return of(threads(pid), namePart);
    }

    /// {@return the current times of the same threads} This saves the search for them.
    ProcessCpu again(long pid) throws IOException {
        return of(
                nanosByThread.keySet().stream()
                        .map(id -> Path.of("/proc/" + pid + "/task/" + id))
                        .toList(),
                "");
    }

    private static ProcessCpu of(List<Path> threads, String namePart) throws IOException {
        Map<Long, Long> nanos = new HashMap<>();
        for (Path thread : threads) {
            try {
                if (!namePart.isEmpty()
                        && !Files.readString(thread.resolve("comm")).contains(namePart)) {
                    continue;
                }
                String line = Files.readString(thread.resolve("schedstat"));
                nanos.put(
                        Long.parseLong(thread.getFileName().toString()),
                        Long.parseLong(line.substring(0, line.indexOf(' '))));
            } catch (IOException e) {
                // If the thread has just ended, its last CPU time is missing, which is little.
                if (Files.exists(thread)) {
                    throw e;
                }
            }
        }
        return new ProcessCpu(Map.copyOf(nanos));
    }

    /// {@return the CPU time of a process, its ended threads and its ended children; 0 when it is gone} That of the children is to 10 ms.
    public static long totalNanos(long pid) throws IOException {
        // Linux's name for the clock that counts a process's time on a core.
        int clock = (~(int) pid << 3) | 2;
        try (var arena = Arena.ofConfined()) {
            MemorySegment time = arena.allocate(JAVA_LONG, 2);
            if (Kernel.clockGettime(arena.allocate(Kernel.errnoLayout()), clock, time) < 0) {
                if (ProcessHandle.of(pid).isPresent()) {
                    throw new IOException("cannot read the CPU time of process " + pid);
                }
                return 0;
            }
            return time.getAtIndex(JAVA_LONG, 0) * 1_000_000_000
                    + time.getAtIndex(JAVA_LONG, 1)
                    + endedChildrenNanos(pid);
        }
    }

    /// {@return the same for only the ended children of this process}
    public static long endedChildrenNanos() throws IOException {
        return endedChildrenNanos(ProcessHandle.current().pid());
    }

    private static long endedChildrenNanos(long pid) throws IOException {
        String stat;
        try {
            stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
        } catch (IOException e) {
            if (ProcessHandle.of(pid).isPresent()) {
                throw e;
            }
            return 0;
        }
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        long ticks =
                Long.parseLong(fields[CHILDREN_USER_TICKS])
                        + Long.parseLong(fields[CHILDREN_SYSTEM_TICKS]);
        return ticks * (1_000_000_000 / Cores.TICKS_PER_SECOND);
    }

    /// {@return the CPU time used between `earlier` and now, without threads that ended in between}
    public long nanosSince(ProcessCpu earlier) {
        long sum = 0;
        for (Map.Entry<Long, Long> thread : nanosByThread.entrySet()) {
            sum += thread.getValue() - earlier.nanosByThread.getOrDefault(thread.getKey(), 0L);
        }
        return sum;
    }

    private static List<Path> threads(long pid) throws IOException {
        try (Stream<Path> tasks = Files.list(Path.of("/proc/" + pid + "/task"))) {
            return tasks.toList();
        } catch (NoSuchFileException _) {
            return List.of();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }
}
