// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import dev.dunlin.formats.memory.NativeRegion;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/// What the operating system reports about this process, read from `/proc`; zeros where that does not exist.
///
/// Thread: stateless. Each read takes some microseconds.
public final class ProcessStats {
    /// Linux reports CPU time in units of 1/100 s on every architecture.
    private static final double TICKS_PER_SECOND = 100;

    private static final String OPEN_FILES = "Max open files";
    private static final Pattern SPACE = Pattern.compile("\\s+");

    // Positions in /proc/<pid>/stat, counted after the name in parentheses.
    private static final int USER_TICKS = 11;
    private static final int SYSTEM_TICKS = 12;

    /// Seconds of CPU time.
    public record CpuTime(double system, double user) {}

    /// For how long a thread has run, and for how long it was ready to run but had no CPU.
    public record SchedulerTimes(long runningNs, long waitingNs) {}

    private static final Path SCHEDULER_TIMES = Path.of("/proc/thread-self/schedstat");

    private ProcessStats() {}

    /// {@return bytes of the process that are in memory}
    public static long residentBytes() {
        List<String> fields = words(Path.of("/proc/self/statm"));
        return fields.size() > 1
                ? Long.parseLong(fields.get(1)) * NativeRegion.SYSTEM_PAGE_BYTES
                : 0;
    }

    /// {@return the same without mapped files, whose pages the kernel can drop}
    public static long anonymousBytes() {
        List<String> fields = words(Path.of("/proc/self/statm"));
        return fields.size() > 2
                ? (Long.parseLong(fields.get(1)) - Long.parseLong(fields.get(2)))
                        * NativeRegion.SYSTEM_PAGE_BYTES
                : 0;
    }

    /// {@return a number that is above all open file descriptors}
    public static long fileDescriptorSlots() {
        List<String> fields = words(Path.of("/proc/self/status"));
        int name = fields.lastIndexOf("FDSize:");
        return name < 0 ? 0 : Long.parseLong(fields.get(name + 1));
    }

    /// {@return the machine's memory in bytes}
    public static long systemBytes() {
        List<String> fields = words(Path.of("/proc/meminfo"));
        return fields.size() > 1 ? Long.parseLong(fields.get(1)) * 1024 : 0;
    }

    /// {@return `ulimit -n`, which the JVM has already raised as far as it may}
    public static long fileDescriptorsMax() {
        return read(Path.of("/proc/self/limits"))
                .lines()
                .filter(line -> line.startsWith(OPEN_FILES))
                .map(line -> SPACE.split(line.substring(OPEN_FILES.length()).strip(), -1)[0])
                .filter(soft -> !soft.equals("unlimited"))
                .mapToLong(Long::parseLong)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    /// {@return how many file descriptors are open}
    public static long fileDescriptorsOpen() {
        String[] open = new File("/proc/self/fd").list();
        return open == null ? 0 : open.length;
    }

    /// {@return CPU time of all threads}
    public static CpuTime processCpu() {
        return cpu(Path.of("/proc/self/stat"));
    }

    /// {@return CPU time of the calling thread}
    public static CpuTime threadCpu() {
        return cpu(Path.of("/proc/thread-self/stat"));
    }

    /// {@return for how many nanoseconds the calling thread was runnable: it was running, or
    /// waiting for a CPU}
    public static long threadBusyNs() {
        SchedulerTimes times = threadTimes();
        return times.runningNs() + times.waitingNs();
    }

    /// {@return the times of the calling thread}
    public static SchedulerTimes threadTimes() {
        String[] fields = read(SCHEDULER_TIMES).split(" ", -1);
        return fields.length > 2
                ? new SchedulerTimes(Long.parseLong(fields[0]), Long.parseLong(fields[1]))
                : new SchedulerTimes(0, 0);
    }

    private static CpuTime cpu(Path stat) {
        String text = read(stat);
        int nameEnd = text.lastIndexOf(')');
        if (nameEnd < 0) {
            return new CpuTime(0, 0);
        }
        String[] fields = text.substring(nameEnd + 2).split(" ", -1);
        return new CpuTime(
                Long.parseLong(fields[SYSTEM_TICKS]) / TICKS_PER_SECOND,
                Long.parseLong(fields[USER_TICKS]) / TICKS_PER_SECOND);
    }

    private static List<String> words(Path file) {
        return List.of(SPACE.split(read(file).strip()));
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException notLinux) {
            return "";
        }
    }
}
