// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.PooledByteBufAllocator;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConstantReplyTest {
    private final ReplyWriter reply = new ReplyWriter(PooledByteBufAllocator.DEFAULT);
    private int encodings;

    private Consumer<ReplyWriter> setOf(int members) {
        return to -> {
            encodings++;
            to.set(members);
            for (int i = 0; i < members; i++) {
                to.bulk("member:" + i);
            }
        };
    }

    private String written(boolean resp3, int bytesBefore, Consumer<ReplyWriter> writer) {
        reply.begin(resp3);
        if (bytesBefore > 0) {
            reply.raw(new byte[bytesBefore]);
        }
        writer.accept(reply);
        var text = new StringBuilder();
        reply.finish(buffer -> {
            text.append(buffer.toString(ISO_8859_1));
            buffer.release();
        });
        return text.substring(bytesBefore);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2040, 2048, 5000})
    void givenRepliesBeforeIt_whenWrittenAgain_thenItIsEncodedOnceForEachProtocol(int bytesBefore) {
        for (int members : new int[] {0, 3, 4000}) {
            String[] expected = {
                written(false, 0, setOf(members)), written(true, 0, setOf(members))
            };
            var constant = new ConstantReply(setOf(members));
            encodings = 0;
            for (int i = 0; i < 6; i++) {
                assertThat(written(i % 2 == 1, bytesBefore, constant::write))
                        .isEqualTo(expected[i % 2]);
            }
            assertThat(encodings).isEqualTo(2);
        }
    }

    @Test
    void givenALongReply_whenWrittenAgain_thenItWasNotKept() {
        var constant = new ConstantReply(setOf(ConstantReply.KEPT_BYTES_MAX / 10));
        assertThat(written(false, 0, constant::write))
                .isEqualTo(written(false, 0, constant::write));
        assertThat(encodings).isEqualTo(2);
    }

    @Test
    void givenAReplyThatWasDropped_whenWrittenAgain_thenItIsWhole() {
        var constant = new ConstantReply(setOf(10_000));
        reply.begin(
                false,
                new ReplyWriter.Room() {
                    @Override
                    public void require(long takenBytes, long moreBytes, long ownBytes) {}

                    @Override
                    public boolean keeps(long takenBytes, long moreBytes, long ownBytes) {
                        return false;
                    }
                });
        long mark = reply.mark();
        reply.beginDroppable();
        constant.write(reply);
        assertThat(reply.endDroppable(mark)).isTrue();

        assertThat(written(false, 0, constant::write)).isEqualTo(written(false, 0, setOf(10_000)));
    }
}
