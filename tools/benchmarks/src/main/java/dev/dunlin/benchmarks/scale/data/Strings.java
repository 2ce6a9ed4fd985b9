// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.data;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntUnaryOperator;

/// Strings of one length.
public record Strings(String prefix, int valueBytes) implements Shape {
    @Override
    public List<Request> create(int first) {
        List<Object> words = new ArrayList<>(List.of("MSET"));
        for (int i = first; i < first + BLOCK_ITEMS; i++) {
            words.add(Keys.of(prefix, i));
            words.add(Keys.value(i, 0, valueBytes));
        }
        return List.of(Request.of(Keys.slot(first), words));
    }

    @Override
    public Request change(int item, int version) {
        return Request.of(
                Keys.slot(item),
                "SET",
                Keys.of(prefix, item),
                Keys.value(item, version, valueBytes));
    }

    @Override
    public List<Request> read(int first, IntUnaryOperator versions) {
        List<Object> words = new ArrayList<>(List.of("MGET"));
        List<byte[]> values = new ArrayList<>();
        for (int i = first; i < first + BLOCK_ITEMS; i++) {
            words.add(Keys.of(prefix, i));
            values.add(Keys.value(i, versions.applyAsInt(i), valueBytes));
        }
        return List.of(Request.of(Keys.slot(first), words).expecting(values));
    }
}
