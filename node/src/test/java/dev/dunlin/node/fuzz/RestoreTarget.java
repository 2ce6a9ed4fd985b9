// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.codec.Crc64;
import dev.dunlin.formats.rdb.DumpPayload;
import dev.dunlin.formats.rdb.FunctionPayload;
import dev.dunlin.formats.rdb.RdbFormatException;
import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.formats.rdb.RdbValue;
import dev.dunlin.node.command.Reply;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/// An input is a payload of DUMP or FUNCTION DUMP without its checksum, which is added here.
final class RestoreTarget implements FuzzTarget {
    private static final String NOT_INTACT = "ERR DUMP payload version or checksum are wrong";
    private static final RdbLimits LIMITS = new RdbLimits(1 << 20, 1, true);

    private final CheckedNode node = new CheckedNode();

    @Override
    public List<byte[]> samples() throws IOException {
        byte[] library = FunctionPayload.write(List.of(Samples.bytes("#!lua name=a\nreturn")));
        return Stream.concat(ValueSamples.payloads().stream(), Stream.of(library))
                .map(payload -> Arrays.copyOf(payload, payload.length - Crc64.BYTES))
                .toList();
    }

    @Override
    public boolean run(byte[] input) {
        byte[] payload =
                ByteBuffer.allocate(input.length + Crc64.BYTES)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .put(input)
                        .putLong(Crc64.update(Crc64.START, input, 0, input.length))
                        .array();
        boolean intact = DumpPayload.isIntact(payload, 0, payload.length);
        if (intact) {
            HeapUse.check(2L * payload.length, () -> decode(payload));
        }
        HeapUse.check(payload.length, () -> readLibraries(payload));
        return node.withoutLeak(() -> restore(payload, intact));
    }

    /// The tools read a payload twice, and only the first time may fail.
    private static void decode(byte[] payload) throws IOException {
        RdbValue value;
        try {
            value = DumpPayload.decode(payload, 0, payload.length, LIMITS);
        } catch (RdbFormatException _) {
            return;
        }
        value.drain();
    }

    private static void readLibraries(byte[] payload) throws IOException {
        try {
            FunctionPayload.read(payload, _ -> {});
        } catch (RdbFormatException e) {
            assertThat(e.reason()).isNotEmpty();
        }
    }

    private boolean restore(byte[] payload, boolean intact) throws IOException {
        node.require("HSET k old value");
        byte[] damaged = payload.clone();
        damaged[damaged.length / 2] ^= 1;
        assertThat(node.call("RESTORE k 0 {} REPLACE", Samples.text(damaged)).text())
                .isEqualTo(NOT_INTACT);
        Reply reply = node.call("RESTORE k 0 {} REPLACE", Samples.text(payload));
        if (reply.isError()) {
            assertThat(reply.text()).startsWith(intact ? "ERR Bad data format" : NOT_INTACT);
            assertThat(node.require("HGET k old").string()).isEqualTo("value");
            return false;
        }
        node.checkValues();
        return true;
    }

    @Override
    public void close() {
        node.close();
    }
}
