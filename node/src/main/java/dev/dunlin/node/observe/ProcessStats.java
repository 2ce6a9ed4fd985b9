// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import dev.dunlin.formats.memory.CLibrary;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.memory.NativeRegion;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// What the operating system reports about this process, mostly read from `/proc`; zeros where that does not exist.
///
/// Thread: any. Each read takes some microseconds.
public final class ProcessStats {
    private static final String OPEN_FILES = "Max open files";
    private static final Pattern SPACE = Pattern.compile("\\s+");

    // For getrusage. Only Linux knows the second.
    private static final int RUSAGE_SELF = 0;
    private static final int RUSAGE_THREAD = 1;

    // Offsets in its answer. A time is seconds and microseconds, in 8 bytes each.
    private static final int USER_TIME = 0;
    private static final int SYSTEM_TIME = 16;

    /// What only INFO and the metrics need, so that a start does not wait for it.
    private static final class Lazy {
        static final CLibrary.Function GETRUSAGE = CLibrary.function("getrusage");

        /// Locked while it is used, because all nodes of the process share it.
        static final NativeRegion ANSWER = NativeRegion.reserve(NativeRegion.SYSTEM_PAGE_BYTES);

        /// Stays open, because opening it takes longer than reading it. Also locked while it is used.
        static final @Nullable RandomAccessFile PAGES = open(MEMORY_PAGES);

        private static @Nullable RandomAccessFile open(String file) {
            try {
                return new RandomAccessFile(file, "r");
            } catch (IOException notLinuxOrNoDescriptor) {
                return null;
            }
        }
    }

    /// Seconds of CPU time.
    public record CpuTime(double system, double user) {}

    /// For how long a thread has run, and for how long it was ready to run but had no CPU.
    public record SchedulerTimes(long runningNs, long waitingNs) {}

    private static final String SCHEDULER_TIMES = "/proc/thread-self/schedstat";
    private static final String MEMORY_PAGES = "/proc/self/statm";

    /// Enough for three numbers of 64 bits.
    private static final int HEAD_BYTES = 64;

    private ProcessStats() {}

    /// {@return bytes of the process that are in memory}
    public static long residentBytes() {
        return number(memoryPages(), 1) * NativeRegion.SYSTEM_PAGE_BYTES;
    }

    /// {@return the same without mapped files, whose pages the kernel can drop}
    public static long anonymousBytes() {
        byte[] pages = head(MEMORY_PAGES);
        return (number(pages, 1) - number(pages, 2)) * NativeRegion.SYSTEM_PAGE_BYTES;
    }

    /// {@return a number that is above all open file descriptors}
    public static long fileDescriptorSlots() {
        List<String> fields = words(Path.of("/proc/self/status"));
        int name = fields.lastIndexOf("FDSize:");
        return name < 0 ? 0 : Long.parseLong(fields.get(name + 1));
    }

    /// {@return the machine's memory in bytes}
    public static long systemBytes() {
        return number(head("/proc/meminfo"), 0) * 1024;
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
        return cpu(RUSAGE_SELF);
    }

    /// {@return CPU time of the calling thread}
    public static CpuTime threadCpu() {
        return cpu(RUSAGE_THREAD);
    }

    /// {@return for how many nanoseconds the calling thread was runnable: it was running, or
    /// waiting for a CPU}
    public static long threadBusyNs() {
        SchedulerTimes times = threadTimes();
        return times.runningNs() + times.waitingNs();
    }

    /// {@return the times of the calling thread}
    public static SchedulerTimes threadTimes() {
        byte[] times = head(SCHEDULER_TIMES);
        return new SchedulerTimes(number(times, 0), number(times, 1));
    }

    private static CpuTime cpu(int who) {
        synchronized (Lazy.ANSWER) {
            long answer = Lazy.ANSWER.address();
            return (int) Lazy.GETRUSAGE.call(who, answer, 0) == 0
                    ? new CpuTime(seconds(answer + SYSTEM_TIME), seconds(answer + USER_TIME))
                    : new CpuTime(0, 0);
        }
    }

    private static double seconds(long time) {
        return Memory.getLong(time) + Memory.getInt(time + Long.BYTES) / 1e6;
    }

    private static byte[] memoryPages() {
        RandomAccessFile file = Lazy.PAGES;
        if (file == null) {
            return head(MEMORY_PAGES);
        }
        byte[] head = new byte[HEAD_BYTES];
        synchronized (file) {
            try {
                file.seek(0);
                int _ = file.read(head);
                return head;
            } catch (IOException e) {
                return head(MEMORY_PAGES);
            }
        }
    }

    /// {@return the first bytes of a file, from one read and filled up with zeros}
    private static byte[] head(String file) {
        byte[] head = new byte[HEAD_BYTES];
        try (var in = new FileInputStream(file)) {
            int _ = in.read(head);
            return head;
        } catch (IOException notLinux) {
            return new byte[0];
        }
    }

    /// {@return one of the numbers in a text, counted from 0; 0 if there are fewer}
    private static long number(byte[] text, int index) {
        int found = -1;
        long number = 0;
        boolean inNumber = false;
        for (byte c : text) {
            boolean isDigit = c >= '0' && c <= '9';
            found += isDigit && !inNumber ? 1 : 0;
            inNumber = isDigit;
            if (isDigit && found == index) {
                number = number * 10 + (c - '0');
            }
        }
        return number;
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
