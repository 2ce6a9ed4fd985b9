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
        all.add(cbor("bf 6161 d848 42 0102 6162 f93e00 60 85 f4 f5 f6 80 a0 ff"));
        all.add(
                cbor(
                        "9f 3b 7fffffffffffffff fa 47c35040 d854 42 0258 d856 48 9a9999999999b93f 63 22c3a9 ff"));
        all.addAll(written());
        return all.stream().filter(payload -> payload.length <= BYTES_MAX).toList();
    }

    /// {@return a JSON document of up to 63 bytes, as Redis 8.8 writes it}
    private static byte[] cbor(String hex) {
        return Mutations.sealed(
                RdbText.unhex(
                        "07 81 45e25238df912c04 05 %02x %s 00"
                                .formatted(RdbText.unhex(hex).length, hex)));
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
            // This format has the field TTLs in a trailer.
            node.require("CONFIG SET rdb-format common");
            node.require("HSETEX timed PXAT 4000000000000 FIELDS 2 a 1 b 2");
            all.add(Samples.bytes(node.require("DUMP timed").string()));
        }
        return all;
    }
}
