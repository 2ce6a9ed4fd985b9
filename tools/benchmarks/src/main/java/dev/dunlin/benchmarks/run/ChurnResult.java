// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.run;

/// A server's memory at one point of the churn test.
///
/// @param server the server's name
/// @param point what had been done by then
/// @param keys number of keys at that point
/// @param usedBaseBytes what the warm, empty server accounted for
/// @param usedBytes what it accounts for
/// @param residentBaseBytes physical memory of the warm, empty server
/// @param residentBytes physical memory
/// @param seconds how long physical memory took to stop falling
public record ChurnResult(
        String server,
        String point,
        long keys,
        long usedBaseBytes,
        long usedBytes,
        long residentBaseBytes,
        long residentBytes,
        double seconds) {
    /// {@return by how many percent the physical memory of the data exceeds what the
    /// server accounts for; the empty server is subtracted}
    public double excessPercent() {
        long used = Math.max(1, usedBytes - usedBaseBytes);
        return 100.0 * (residentBytes - residentBaseBytes) / used - 100;
    }
}
