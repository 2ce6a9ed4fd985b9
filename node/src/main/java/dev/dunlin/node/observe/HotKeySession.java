// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import dev.dunlin.base.cluster.SlotSet;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// One session of HOTKEYS, from its start until its results are discarded.
///
/// Thread: owned by the node's loop.
public final class HotKeySession {
    /// The arguments of HOTKEYS START.
    ///
    /// @param count how many keys are reported for each metric
    /// @param durationMs 0 for no limit
    /// @param sampleRatio the keys of one in so many commands are counted
    /// @param slots empty for all
    public record Options(
            boolean cpu, boolean net, int count, long durationMs, int sampleRatio, SlotSet slots) {}

    /// The time and the bytes of some commands.
    public static final class Total {
        private long nanoseconds;
        private long bytes;

        private void add(long moreNanoseconds, long moreBytes) {
            nanoseconds += moreNanoseconds;
            bytes += moreBytes;
        }

        public long microseconds() {
            return nanoseconds / 1000;
        }

        public long bytes() {
            return bytes;
        }
    }

    private final Options options;
    private final RandomGenerator random;
    private final long startUnixMs;
    private final long startMs;
    private final ProcessStats.CpuTime cpuAtStart = ProcessStats.processCpu();
    private final HeavyKeys byNanoseconds;
    private final HeavyKeys byBytes;
    private final Total all = new Total();
    private final Total selected = new Total();
    private final Total sampled = new Total();
    private long bytesOfKeys;
    private long endMs;

    /// Null while the session is active.
    private ProcessStats.@Nullable CpuTime cpuAtEnd;

    public HotKeySession(Options options, RandomGenerator random, long unixMs, long steadyMs) {
        this.options = options;
        this.random = random;
        this.startUnixMs = unixMs;
        this.startMs = steadyMs;
        this.byNanoseconds = new HeavyKeys(options.count());
        this.byBytes = new HeavyKeys(options.count());
    }

    public boolean isActive() {
        return cpuAtEnd == null;
    }

    void tick(long steadyMs) {
        if (isActive() && options.durationMs() > 0 && steadyMs - startMs >= options.durationMs()) {
            stop(steadyMs);
        }
    }

    public void stop(long steadyMs) {
        endMs = steadyMs;
        cpuAtEnd = ProcessStats.processCpu();
    }

    /// Counts a command in the totals. {@return whether the caller is to count its keys with [#addKey]}
    ///
    /// @param slot negative for a command without keys
    public boolean addCommand(int slot, long nanoseconds, long bytes) {
        all.add(nanoseconds, bytes);
        if (slot < 0 || !(options.slots().isEmpty() || options.slots().contains(slot))) {
            return false;
        }
        selected.add(nanoseconds, bytes);
        if (options.sampleRatio() > 1 && random.nextInt(options.sampleRatio()) != 0) {
            return false;
        }
        sampled.add(nanoseconds, bytes);
        return true;
    }

    /// Counts one key with its share of a command.
    public void addKey(long hash, long nanoseconds, long bytes, Supplier<String> name) {
        if (options.cpu()) {
            byNanoseconds.add(hash, nanoseconds, name);
        }
        if (options.net()) {
            bytesOfKeys += bytes;
            byBytes.add(hash, bytes, name);
        }
    }

    public Options options() {
        return options;
    }

    public long startUnixMs() {
        return startUnixMs;
    }

    public long durationMs(long steadyMs) {
        return (isActive() ? steadyMs : endMs) - startMs;
    }

    /// {@return the CPU time that the process has used during the session}
    public ProcessStats.CpuTime processCpu() {
        ProcessStats.CpuTime end = cpuAtEnd == null ? ProcessStats.processCpu() : cpuAtEnd;
        return new ProcessStats.CpuTime(
                end.system() - cpuAtStart.system(), end.user() - cpuAtStart.user());
    }

    /// {@return the total of all commands}
    public Total all() {
        return all;
    }

    /// {@return the total of the commands on the selected slots}
    public Total selected() {
        return selected;
    }

    /// {@return the total of the commands whose keys were counted}
    public Total sampled() {
        return sampled;
    }

    /// {@return the bytes that were attributed to keys}
    public long bytesOfKeys() {
        return bytesOfKeys;
    }

    public HeavyKeys byNanoseconds() {
        return byNanoseconds;
    }

    public HeavyKeys byBytes() {
        return byBytes;
    }

    public void writeInfo(InfoText text) {
        // The CPU time that counting takes is not measured.
        text.field("hotkeys-tracking-active", isActive()).field("hotkeys-cmd-cpu-time", 0);
    }
}
