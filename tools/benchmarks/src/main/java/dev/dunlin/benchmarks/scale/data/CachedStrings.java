// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.data;

import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/// Strings with a TTL that outlasts any run. Under `volatile-lru`, they are evicted and other keys are not.
public record CachedStrings(Strings strings) implements Shape {
    private static final int TTL_SECONDS = 86_400;

    @Override
    public List<Request> create(int first) {
        return IntStream.range(first, first + BLOCK_ITEMS).mapToObj(i -> change(i, 0)).toList();
    }

    @Override
    public Request change(int item, int version) {
        return Request.of(
                Keys.slot(item),
                "SETEX",
                Keys.of(strings.prefix(), item),
                TTL_SECONDS,
                Keys.value(item, version, strings.valueBytes()));
    }

    @Override
    public List<Request> read(int first, IntUnaryOperator versions) {
        return strings.read(first, versions);
    }
}
