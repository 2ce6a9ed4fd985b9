// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.fuzz;

import dev.dunlin.formats.rdb.Mutations;
import dev.dunlin.formats.rdb.RdbText;
import dev.dunlin.node.type.TypeSample;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// DUMP payloads of every type and encoding: recorded ones, and those that this node writes.
final class ValueSamples {
    private static final int BYTES_MAX = 8 << 10;

    /// Longer than an element of a listpack may be.
    private static final int PAD_BYTES = 70;

    private static final int RUNS_MAX = 3;

    private ValueSamples() {}

    static List<byte[]> payloads() throws IOException {
        List<byte[]> all = new ArrayList<>();
        for (String line : RdbText.lines("values.txt")) {
            all.add(Mutations.sealed(RdbText.unhex(line.split(" \\| ", -1)[1])));
        }
        all.addAll(Samples.hex("redis-8-files.txt", ".*-(payload|stream)"));
        all.addAll(Samples.hex("sketches.txt", "\t.*"));
        all.addAll(Samples.hex("vector-sets.txt", "\t.*"));
        // A hash with a template, of RDB version 15.
        all.add(RdbText.unhex("1f 01 02 0161 0162 0131 0178 0f00 0000000000000000"));
        all.addAll(written());
        return all.stream().filter(payload -> payload.length <= BYTES_MAX).toList();
    }

    private static List<byte[]> written() {
        List<byte[]> all = new ArrayList<>();
        try (var node = new CheckedNode()) {
            for (TypeSample whole : TypeSample.ALL) {
                var sample =
                        new TypeSample(
                                whole.type(),
                                whole.encoding(),
                                whole.create(),
                                whole.add(),
                                RUNS_MAX);
                sample.build(PAD_BYTES).forEach(command -> node.call(List.of(command)));
                if (node.isShort(sample.key())) {
                    all.add(Samples.bytes(node.require("DUMP {}", sample.key()).string()));
                }
                node.require("DEL {}", sample.key());
            }
            node.require(
                    "JSON.SET floats $ {} FPHA FP16",
                    "{\"a\":[1.5,2.5],\"b\":[null,true,-7,\"x\"]}");
            all.add(Samples.bytes(node.require("DUMP floats").string()));
        }
        return all;
    }
}
