// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.formats.memory.Blob;
import dev.dunlin.testkit.Seeds;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import java.util.StringJoiner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonRecordTest {
    private static final String ID = "07 81 45e25238df912c";

    private static RdbValue decode(int encoding, byte[] string, RdbLimits limits)
            throws RdbFormatException {
        ByteBuf out =
                Unpooled.buffer().writeBytes(RdbText.unhex(ID)).writeByte(encoding).writeByte(5);
        new RdbEncoder(true).string(out, string, 0, string.length);
        DumpPayload.seal(out.writeByte(0), 0);
        return DumpPayload.decode(ByteBufUtil.getBytes(out), 0, out.readableBytes(), limits);
    }

    private static String text(int encoding, byte[] string) throws RdbFormatException {
        return new String(
                ((RdbValue.Json) decode(encoding, string, RdbLimits.DEFAULT)).text().array(),
                UTF_8);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    a2 6161 d848 42 0102 6162 f93e00 | {"a":[1,2],"b":1.5}
                    85 f4 f5 f6 80 a0 | [false,true,null,[],{}]
                    bf 60 9f 01 02 ff ff | {"":[1,2]}
                    82 1b ffffffffffffffff 3b 7fffffffffffffff | [18446744073709551615,-9223372036854775808]
                    82 fa 47c35040 f9 4000 | [100000.5,2.0]
                    65 22 5c 0a c3a9 | "\\"\\\\\\u000aé"
                    82 d840 41 ff d848 41 ff | [[255],[-1]]
                    82 d845 42 feff d84d 42 feff | [[65534],[-2]]
                    82 d846 44 feffffff d84e 44 feffffff | [[4294967294],[-2]]
                    82 d847 48 feffffffffffffff d84f 48 feffffffffffffff | [[18446744073709551614],[-2]]
                    82 d854 42 0258 da00010000 42 c03f | [[128.25],[1.5]]
                    82 d855 44 4050c347 d856 48 9a9999999999b93f | [[100000.5],[0.1]]
                    """)
    void givenCbor_whenRead_thenTheTextHasTheSameValues(String cbor, String json) throws Exception {
        assertThat(text(4, RdbText.unhex(cbor))).isEqualTo(json);
    }

    @ParameterizedTest
    @CsvSource({
        "01 01, after its end", "9f 01, early end", "9b ffffffffffffffff, beyond its end",
                "a1 01 01, no text",
        "f9 7e00, not finite", "d845 41 00, part of an element", "c1 00, the tag 1",
                "41 00, without a tag",
        "3b 8000000000000000, 64 bits", "f7, simple value", "1c, without a length",
                "d840 00, without bytes"
    })
    void givenCborThatIsNoDocument_whenRead_thenTheReasonIsNamed(String cbor, String reason) {
        assertThatThrownBy(() -> text(4, RdbText.unhex(cbor)))
                .isInstanceOf(RdbFormatException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void givenCborBeyondTheLimits_whenRead_thenItIsRefused() {
        assertThatThrownBy(() -> text(4, RdbText.unhex("81".repeat(100_000) + "00")))
                .hasMessageContaining("512 levels");
        assertThatThrownBy(
                        () -> decode(4, RdbText.unhex("83 f4 f4 f4"), new RdbLimits(10, 1, true)))
                .hasMessageContaining("10 are allowed");
    }

    @Test
    void givenText_whenWrittenAndRead_thenItIsInEncoding3() throws Exception {
        ByteBuf payload = DumpPayload.of(new RdbValue.Json(Blob.of("[]".getBytes(UTF_8))));

        assertThat(ByteBufUtil.getBytes(payload))
                .startsWith(RdbText.unhex(ID + "03 05 02 5b5d 00 0a00"));
        for (String json : new String[] {"7", "[" + "1,".repeat(100) + "1]"}) {
            assertThat(text(3, json.getBytes(UTF_8))).isEqualTo(json);
        }
    }

    @Test
    void givenAnotherEncoding_whenRead_thenItIsNamed() throws Exception {
        assertThat(decode(5, new byte[1], RdbLimits.DEFAULT))
                .isEqualTo(new RdbValue.Opaque("ReJSON-RL in encoding 5"));
    }

    @Test
    void givenRandomCbor_whenReadWholeCutOrDamaged_thenItGivesItsTextOrIsRefused() {
        Seeds.forEach(
                2000,
                random -> {
                    ByteBuf out = Unpooled.buffer();
                    String json = item(random, out, 4);
                    byte[] cbor = ByteBufUtil.getBytes(out);
                    assertThat(text(4, cbor)).isEqualTo(json);

                    byte[] cut = Arrays.copyOf(cbor, random.nextInt(cbor.length));
                    assertThatThrownBy(() -> text(4, cut)).isInstanceOf(RdbFormatException.class);
                    for (int i = 0; i < 5; i++) {
                        cbor[random.nextInt(cbor.length)] = (byte) random.nextInt();
                        try {
                            assertThat(text(4, cbor)).hasSizeBetween(1, 13 * cbor.length);
                        } catch (RdbFormatException refused) {
                            assertThat(refused.reason()).contains("CBOR");
                        }
                    }
                });
    }

    /// Appends a random item, and returns its text.
    private static String item(Random random, ByteBuf out, int levels) {
        int kind = random.nextInt(levels == 0 ? 4 : 8);
        long number = random.nextLong() >> random.nextInt(64);
        return switch (kind) {
            case 0 -> {
                out.writeByte(number < 0 ? 0x3b : 0x1b).writeLong(number < 0 ? ~number : number);
                yield Long.toString(number);
            }
            case 1 -> {
                double value = random.nextGaussian();
                out.writeByte(0xfb).writeDouble(value);
                yield Double.toString(value);
            }
            case 2 -> string(random, out);
            case 3 -> {
                out.writeMedium(0xd84e48).writeLongLE(number);
                yield "[" + (int) number + "," + (number >> 32) + "]";
            }
            default -> {
                boolean isMap = random.nextBoolean();
                int count = random.nextInt(5);
                out.writeByte((isMap ? 0xa0 : 0x80) + count);
                var text = new StringJoiner(",", isMap ? "{" : "[", isMap ? "}" : "]");
                for (int i = 0; i < count; i++) {
                    text.add(
                            (isMap ? string(random, out) + ":" : "")
                                    + item(random, out, levels - 1));
                }
                yield text.toString();
            }
        };
    }

    private static String string(Random random, ByteBuf out) {
        String text = HexFormat.of().toHexDigits(random.nextLong(), random.nextInt(17));
        out.writeByte(0x60 + text.length()).writeCharSequence(text, UTF_8);
        return '"' + text + '"';
    }
}
