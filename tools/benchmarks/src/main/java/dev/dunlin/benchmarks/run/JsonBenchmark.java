// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.run;

import dev.dunlin.benchmarks.os.Pinning;
import dev.dunlin.benchmarks.server.ServerSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/// Measures the memory of JSON documents of three sizes.
public final class JsonBenchmark {
    private static final List<DataSet> SIZES =
            Arrays.stream(DataSet.values()).filter(DataSet::isJson).toList();

    /// The documents have this much text for each key that an [Effort] asks for.
    private static final int BYTES_PER_KEY = 100;

    private JsonBenchmark() {}

    /// Measures each size on a new server, and prints the table.
    public static List<MemoryResult> memory(
            List<ServerSpec> specs, Pinning pinning, Effort effort, Report report)
            throws IOException, InterruptedException {
        report.note("");
        report.note(
                "memory: bytes for a key with its document; the ratio is that of used_memory to the first server's");
        report.note(
                "%-12s %-12s %12s %12s %6s"
                        .formatted("document", "server", "used_memory", "resident", "ratio"));
        List<MemoryResult> results = new ArrayList<>();
        for (DataSet size : SIZES) {
            int first = results.size();
            for (ServerSpec spec : specs) {
                MemoryResult result =
                        new MemoryBenchmark(pinning, effort)
                                .run(spec, size, documents(effort.loadKeys(), size));
                results.add(result);
                report.note(
                        String.format(
                                Locale.ROOT,
                                "%-12s %-12s %12.0f %12.0f %6.2f",
                                size.label(),
                                spec.name(),
                                used(result),
                                result.residentOverhead() + size.payloadBytes(),
                                used(result) / used(results.get(first))));
            }
        }
        return results;
    }

    private static double used(MemoryResult result) {
        return result.usedOverhead() + result.data().payloadBytes();
    }

    private static long documents(long keys, DataSet size) {
        return Math.ceilDiv(keys * BYTES_PER_KEY, size.valueBytes());
    }
}
