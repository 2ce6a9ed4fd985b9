// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.run;

/// How well a server chose what to evict.
///
/// @param policy `maxmemory-policy`
/// @param server the server's name
/// @param keys number of keys that clients request, by a Zipf distribution
/// @param room how many of them fit
/// @param requests number of counted requests
/// @param hits how many of these found their key
/// @param evicted keys evicted in the whole run
/// @param mostOverLimit the most by which `used_memory` exceeded `maxmemory`, as a share of `maxmemory`; 0 when it never did
public record EvictionResult(
        String policy,
        String server,
        long keys,
        long room,
        long requests,
        long hits,
        long evicted,
        double mostOverLimit) {
    /// {@return the share of hits in percent}
    public double hitPercent() {
        return 100.0 * hits / requests;
    }
}
