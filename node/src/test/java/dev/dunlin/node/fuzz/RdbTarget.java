// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.feed.FeedMarks;
import dev.dunlin.formats.codec.Crc64;
import dev.dunlin.formats.rdb.DumpPayload;
import dev.dunlin.formats.rdb.RdbEncoder;
import dev.dunlin.formats.rdb.RdbFormatException;
import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.formats.rdb.RdbReader;
import dev.dunlin.formats.rdb.RdbRecord;
import dev.dunlin.formats.rdb.RdbSource;
import dev.dunlin.formats.rdb.RdbText;
import dev.dunlin.store.keyspace.MigratingSlots;
import dev.dunlin.store.keyspace.OpenSlots;
import dev.dunlin.testkit.Checkout;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// An input is an RDB file. Its checksum is not compared.
final class RdbTarget implements FuzzTarget {
    private static final RdbLimits LIMITS = new RdbLimits(1 << 20, CheckedNode.DATABASES, false);
    private static final long USED_BYTES_ANYWAY = 1 << 20;
    private static final int AUX = 0xfa;
    private static final int EOF = 0xff;

    private final CheckedNode node = new CheckedNode();

    @Override
    public List<byte[]> samples() throws IOException {
        List<byte[]> all = new ArrayList<>();
        ValueSamples.payloads().forEach(payload -> all.add(fileWith(payload)));
        for (String name : List.of("empty", "strings", "hashes", "all-types", "lfu", "lru")) {
            all.add(RdbText.file(name));
        }
        all.addAll(Samples.hex("redis-8-files.txt", ".*-(all|file)"));
        all.addAll(Samples.ofRelease(".*rdb"));
        all.add(fileWithField(MigratingSlots.NAME, "0-5 8"));
        all.add(fileWithField(MigratingSlots.REDIS_TASK, "id:a:b:import:completed:0-5"));
        all.add(fileWithField(OpenSlots.NAME, "7>" + "a".repeat(40) + " 8"));
        Path feed = Checkout.path("libs/base/src/test/resources/golden/feed");
        all.add(
                fileWithField(
                        FeedMarks.STATE, Files.readString(feed.resolve("state.txt")).strip()));
        all.add(
                fileWithField(
                        FeedMarks.POSITION,
                        Files.readString(feed.resolve("position.txt")).strip()));
        // A hash template, and a hash that refers to it.
        all.add(
                RdbText.unhex(
                        "524544495330303135 f2 07 02 0161 0162 20 016b 07 c001 0178 ff 0000000000000000"));
        return all;
    }

    private static byte[] fileWith(byte[] payload) {
        int footer = payload.length - DumpPayload.FOOTER_BYTES;
        String text = Samples.text(payload);
        return Samples.bytes(
                "REDIS%04d%c\1k%s\377"
                                .formatted(
                                        payload[footer], text.charAt(0), text.substring(1, footer))
                        + "\0".repeat(Crc64.BYTES));
    }

    private static byte[] fileWithField(String name, String value) {
        ByteBuf out = Unpooled.buffer().writeBytes(Samples.bytes("REDIS0011")).writeByte(AUX);
        for (String text : List.of(name, value)) {
            new RdbEncoder(false).string(out, Samples.bytes(text), 0, text.length());
        }
        return ByteBufUtil.getBytes(out.writeByte(EOF).writeLong(0));
    }

    @Override
    public boolean run(byte[] file) {
        // A replica does not know the length, and the tools skip values.
        HeapUse.check(
                file.length,
                () -> read(RdbSource.of(new ByteArrayInputStream(file)), file.length, true));
        HeapUse.check(
                file.length,
                () ->
                        read(
                                RdbSource.of(new ByteArrayInputStream(file), file.length),
                                file.length,
                                false));
        return node.withoutLeak(() -> load(file));
    }

    private static void read(RdbSource source, long bytes, boolean values) throws IOException {
        try (var reader = new RdbReader(source, LIMITS)) {
            for (var next = reader.next(); !(next instanceof RdbRecord.End); next = reader.next()) {
                if (values && next instanceof RdbRecord.Entry entry) {
                    entry.value().drain();
                }
            }
        } catch (RdbFormatException e) {
            assertThat(e.offset()).isBetween(0L, bytes);
            assertThat(e.reason()).isNotEmpty();
        }
    }

    private boolean load(byte[] file) throws IOException {
        long before = node.usedBytes();
        boolean accepted = node.load(file, LIMITS) == null;
        assertThat(node.usedBytes() - before)
                .as("memory for %d bytes", file.length)
                .isLessThan(USED_BYTES_ANYWAY + HeapUse.BYTES_PER_BYTE_MAX * file.length);
        if (accepted) {
            node.checkValues();
        }
        return accepted;
    }

    @Override
    public void close() {
        node.close();
    }
}
