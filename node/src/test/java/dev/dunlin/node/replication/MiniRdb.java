// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.formats.rdb.RdbReader;
import dev.dunlin.formats.rdb.RdbRecord;
import dev.dunlin.formats.rdb.RdbSource;
import dev.dunlin.formats.rdb.RdbValue;
import dev.dunlin.node.replication.log.SnapshotCut;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;

/// RDB files with nothing but short strings.
public final class MiniRdb {
    private final Map<Integer, Map<String, String>> data = new TreeMap<>();
    private int streamDb;

    private MiniRdb() {}

    public static MiniRdb read(byte[] file) throws IOException {
        var read = new MiniRdb();
        var source = RdbSource.of(new ByteArrayInputStream(file));
        try (var reader = new RdbReader(source, RdbLimits.DEFAULT)) {
            for (var next = reader.next(); !(next instanceof RdbRecord.End); next = reader.next()) {
                read.add(next);
            }
        }
        return read;
    }

    private void add(RdbRecord record) {
        if (record instanceof RdbRecord.Aux aux && aux.name().equals("repl-stream-db")) {
            streamDb = Integer.parseInt(aux.value());
        } else if (record instanceof RdbRecord.Entry entry) {
            byte[] value = ((RdbValue.StringBytes) entry.value()).bytes();
            data.computeIfAbsent(entry.db(), _ -> new TreeMap<>())
                    .put(new String(entry.key(), ISO_8859_1), new String(value, ISO_8859_1));
        }
    }

    public Map<Integer, Map<String, String>> data() {
        return data;
    }

    int streamDb() {
        return streamDb;
    }

    public static byte[] write(SnapshotCut cut, Map<Integer, Map<String, String>> data) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes("REDIS0010".getBytes(ISO_8859_1));
        aux(out, "redis-ver", "7.0.15");
        aux(out, "repl-stream-db", Integer.toString(cut.streamDb()));
        aux(out, "repl-id", cut.id().hex());
        aux(out, "repl-offset", Long.toString(cut.offset()));
        data.forEach((db, keys) -> {
            out.write(0xfe);
            out.write(db);
            keys.forEach((key, value) -> {
                out.write(0);
                string(out, key);
                string(out, value);
            });
        });
        out.write(0xff);
        // No checksum.
        out.writeBytes(new byte[8]);
        return out.toByteArray();
    }

    private static void aux(ByteArrayOutputStream out, String name, String value) {
        out.write(0xfa);
        string(out, name);
        string(out, value);
    }

    private static void string(ByteArrayOutputStream out, String text) {
        out.write(0x80);
        out.writeBytes(ByteBuffer.allocate(4).putInt(text.length()).array());
        out.writeBytes(text.getBytes(ISO_8859_1));
    }
}
