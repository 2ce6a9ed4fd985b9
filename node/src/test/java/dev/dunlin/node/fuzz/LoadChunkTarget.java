// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.Reply;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.List;

/// An input is a series of chunks, which both BF.LOADCHUNK and CF.LOADCHUNK get:
///
/// ```
/// | i64 position | u16 length | bytes | ...
/// ```
final class LoadChunkTarget implements FuzzTarget {
    private static final int PREFIX_BYTES = Long.BYTES + Short.BYTES;
    private static final int CHUNKS_MAX = 16;

    private final CheckedNode node = new CheckedNode();

    @Override
    public List<byte[]> samples() {
        return List.of(
                sample("BF", "0.01 20"),
                sample("BF", "0.001 20 NONSCALING"),
                sample("BF", "0.1 2 EXPANSION 3"),
                sample("CF", "32"),
                sample("CF", "64 EXPANSION 0"),
                sample("CF", "4 BUCKETSIZE 1 EXPANSION 2"));
    }

    private byte[] sample(String family, String options) {
        node.require(family + ".RESERVE k " + options);
        node.require(family + ".INSERT k ITEMS a b 1 2 3 4 5 6 7 8");
        ByteBuf out = Unpooled.buffer();
        List<String> chunk = node.require(family + ".SCANDUMP k 0").strings();
        while (!chunk.getFirst().equals("0")) {
            byte[] bytes = Samples.bytes(chunk.getLast());
            out.writeLongLE(Long.parseLong(chunk.getFirst()))
                    .writeShortLE(bytes.length)
                    .writeBytes(bytes);
            chunk = node.require(family + ".SCANDUMP k {}", chunk.getFirst()).strings();
        }
        node.require("DEL k");
        return ByteBufUtil.getBytes(out);
    }

    @Override
    public boolean run(byte[] input) {
        return node.withoutLeak(() -> load("BF", input) || load("CF", input));
    }

    private boolean load(String family, byte[] input) throws IOException {
        ByteBuf in = Unpooled.wrappedBuffer(input);
        boolean accepted = false;
        String digest = node.digest();
        for (int i = 0; i < CHUNKS_MAX && in.isReadable(PREFIX_BYTES); i++) {
            long position = in.readLongLE();
            int bytes = Math.min(in.readUnsignedShortLE(), in.readableBytes());
            Reply reply =
                    node.call(
                            family + ".LOADCHUNK k {} {}",
                            position,
                            in.readString(bytes, ISO_8859_1));
            if (reply.isError()) {
                assertThat(node.digest()).as("after a refused chunk").isEqualTo(digest);
            } else {
                accepted = true;
                digest = node.digest();
            }
        }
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
