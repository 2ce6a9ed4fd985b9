// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.load;

/// What a shard or a slot uses. Rates are per second.
///
/// @param cpu the share of one core
public record Usage(
        double commands, double cpu, double bytesIn, double bytesOut, long keys, long memoryBytes) {
    public static final Usage NONE = new Usage(0, 0, 0, 0, 0, 0);

    /// {@return the rates between two readings of counters} A counter that has fallen was reset, so its whole value counts.
    Usage perSecondSince(Usage before, double seconds) {
        return new Usage(
                rise(before.commands, commands) / seconds,
                rise(before.cpu, cpu) / seconds,
                rise(before.bytesIn, bytesIn) / seconds,
                rise(before.bytesOut, bytesOut) / seconds,
                keys,
                memoryBytes);
    }

    Usage withMemory(long bytes) {
        return new Usage(commands, cpu, bytesIn, bytesOut, keys, bytes);
    }

    private static double rise(double before, double after) {
        return after >= before ? after - before : after;
    }
}
