// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.aof;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.testkit.RespClient;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Files of commands: whole, cut off at each byte, and damaged.
class AofReaderTest {
    /// What was read, and where reading ended.
    private record Reading(List<String> commands, long validBytes, boolean cutOff) {}

    static String command(String... words) {
        return RespClient.request((Object[]) words);
    }

    private static Reading read(byte[] file, int blockBytes) throws IOException {
        var reader =
                new AofReader(
                        Channels.newChannel(new ByteArrayInputStream(file)),
                        0,
                        file.length,
                        (_, _) -> true,
                        blockBytes);
        Reading whole = read(reader);
        assertThat(read(splitting(file, blockBytes))).as("split transactions").isEqualTo(whole);
        return whole;
    }

    private static AofReader splitting(byte[] file, int blockBytes) {
        return AofReader.splittingTransactions(
                from ->
                        Channels.newChannel(
                                new ByteArrayInputStream(
                                        file, (int) from, file.length - (int) from)),
                0,
                file.length,
                (_, _) -> true,
                blockBytes);
    }

    private static Reading read(AofReader reader) throws IOException {
        List<String> commands = new ArrayList<>();
        for (CommandBlock block = reader.next(); block != null; block = reader.next()) {
            while (block.nextCommand()) {
                List<String> words = new ArrayList<>();
                for (int i = 0; i < block.argumentCount(); i++) {
                    words.add(new String(block.copy(i), ISO_8859_1));
                }
                commands.add(String.join(" ", words));
            }
            block.release();
        }
        reader.drop();
        return new Reading(commands, reader.validBytes(), reader.isCutOff());
    }

    private static byte[] bytes(String text) {
        return text.getBytes(ISO_8859_1);
    }

    @ParameterizedTest
    @ValueSource(ints = {16, 64, 65536})
    void givenFileCutAtEachByte_whenRead_thenAllWholeCommandsAndTransactionsComeOut(int block)
            throws IOException {
        List<String> items =
                List.of(
                        command("SELECT", "0"),
                        "#TS:1669000000\r\n",
                        command("SET", "a", "x".repeat(100)),
                        command("multi")
                                + command("SET", "b", "")
                                + command("DEL", "a")
                                + command("EXEC"),
                        "#TS:1669000001\r\n",
                        command("RPUSH", "l", "1", "2", "3"));
        List<String> commands =
                List.of("SELECT 0", "SET a " + "x".repeat(100), "SET b ", "DEL a", "RPUSH l 1 2 3");
        int[] upTo = {1, 1, 2, 4, 4, 5};
        byte[] file = bytes(String.join("", items));
        for (int length = 0; length <= file.length; length++) {
            int whole = 0;
            int bytes = 0;
            while (whole < items.size() && bytes + items.get(whole).length() <= length) {
                bytes += items.get(whole++).length();
            }
            Reading reading = read(Arrays.copyOf(file, length), block);
            assertThat(reading.commands())
                    .as("cut at %s", length)
                    .isEqualTo(commands.subList(0, whole == 0 ? 0 : upTo[whole - 1]));
            assertThat(reading.validBytes()).as("cut at %s", length).isEqualTo(bytes);
            assertThat(reading.cutOff()).as("cut at %s", length).isEqualTo(bytes < length);
        }
    }

    @Test
    void givenLongTransaction_whenCommandsFollow_thenTheReadAheadIsNotCopiedForEachBlock()
            throws IOException {
        String commands = command("SET", "a", "1").repeat(2500);
        byte[] file = bytes(command("MULTI") + commands + command("EXEC") + commands);
        var input = Channels.newChannel(new ByteArrayInputStream(file));
        var reader = new AofReader(input, 0, file.length, (_, _) -> true, 256);
        long allocated = 0;
        int count = 0;
        for (CommandBlock block = reader.next(); block != null; block = reader.next()) {
            allocated += block.bytes.capacity();
            count += block.commands();
            block.release();
        }
        reader.drop();
        assertThat(count).isEqualTo(5000);
        assertThat(allocated).isLessThan(2L * file.length);
    }

    @ParameterizedTest
    @ValueSource(ints = {16, 50, 64})
    void givenLongReadAhead_whenTheFileIsCutAnywhere_thenItReadsAsInOneBlock(int block)
            throws IOException {
        String small = command("SET", "a", "1");
        String mixed = small + "#TS:1\r\n" + command("SET", "b", "x".repeat(150)) + small;
        String text = command("MULTI") + small.repeat(38) + command("EXEC");
        byte[] file = bytes(text + (mixed + command("MULTI") + mixed + command("EXEC")).repeat(3));
        for (int length = text.length(); length <= file.length; length++) {
            byte[] cut = Arrays.copyOf(file, length);
            assertThat(read(cut, block)).as("cut at %s", length).isEqualTo(read(cut, 4096));
        }
    }

    @Test
    void givenLongTransaction_whenSplit_thenNoBlockGrowsWithIt() throws IOException {
        String commands = command("SET", "a", "1").repeat(2500);
        AofReader reader = splitting(bytes(command("MULTI") + commands + command("EXEC")), 64);
        int count = 0;
        for (CommandBlock block = reader.next(); block != null; block = reader.next()) {
            assertThat(block.bytes.capacity()).isLessThanOrEqualTo(1024);
            count += block.commands();
            block.release();
        }
        reader.drop();
        assertThat(count).isEqualTo(2500);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 16, 50})
    void givenLongTransactions_whenCutOrDamagedAnywhere_thenSplittingChangesNothing(int block) {
        String small = command("SET", "a", "1");
        String unit =
                command("MULTI")
                        + small.repeat(9)
                        + "#TS:1\r\n"
                        + small.repeat(9)
                        + command("EXEC");
        byte[] file = bytes(small + "#TS:0\r\n" + unit + unit + small);
        for (int at = 0; at < file.length; at++) {
            byte[] damaged = file.clone();
            damaged[at] = '?';
            for (byte[] bad : List.of(Arrays.copyOf(file, at), damaged)) {
                var input = Channels.newChannel(new ByteArrayInputStream(bad));
                assertThat(outcome(splitting(bad, block)))
                        .as("%s bytes, changed at %s", bad.length, at)
                        .isEqualTo(outcome(new AofReader(input, 0, bad.length, (_, _) -> true)));
            }
        }
    }

    /// {@return how many commands came out, and all that the reader says of the end}
    private static List<Object> outcome(AofReader reader) {
        int commands = 0;
        try {
            for (CommandBlock block = reader.next(); block != null; block = reader.next()) {
                commands += block.commands();
                block.release();
            }
            return List.of(
                    commands, reader.validBytes(), reader.isCutOff(), reader.endsInTransaction());
        } catch (IOException e) {
            return List.of(commands, reader.validBytes(), e.toString());
        } finally {
            reader.drop();
        }
    }

    @Test
    void givenCommandsOfMegabytes_whenRead_thenTheyComeOutWhole() throws IOException {
        String value = "v".repeat(3 << 20);
        String set = command("SET", "a", value);
        String text = set + command("MULTI") + set + set + command("EXEC") + command("DEL", "a");

        assertThat(read(bytes(text), AofReader.BLOCK_BYTES).commands())
                .containsExactly("SET a " + value, "SET a " + value, "SET a " + value, "DEL a");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "+OK\r\n",
                "\r\n",
                "*0\r\n",
                "*-1\r\n",
                "*x\r\n",
                "*1\r\n:1\r\n",
                "*1\r\n$-1\r\n",
                "*1\r\n$x\r\n",
                "*1\r\n$1\r\nab\r\n",
                "*1\n$1\r\na\r\n",
                "*99999999999999999999\r\n",
                "SET a 1\r\n"
            })
    void givenDamage_whenRead_thenItIsNamedWithItsPlace(String damage) {
        String good = command("SET", "a", "1");

        assertThatThrownBy(() -> read(bytes(good + damage + good), 64))
                .isInstanceOfSatisfying(
                        AofFormatException.class,
                        e ->
                                assertThat(e.offset())
                                        .isBetween(
                                                (long) good.length(),
                                                (long) good.length() + damage.length()));
    }

    @Test
    void givenAnyChangedByteInTheLastExec_whenRead_thenItIsDamageAndNoCutOff() {
        String set = command("SET", "a", "1");
        String before = set + command("MULTI") + set;
        String exec = command("EXEC");
        for (int at = before.length(); at < before.length() + exec.length(); at++) {
            for (byte wrong : bytes("Y2\0")) {
                byte[] file = bytes(before + exec + set);
                file[at] = wrong;
                assertThatThrownBy(() -> read(file, 64), "byte %s is %s", at, wrong)
                        .isInstanceOf(AofFormatException.class);
            }
        }
    }

    @Test
    void givenClaimedLengthBeyondTheEnd_whenRead_thenItIsCutOffAndNothingIsReserved()
            throws IOException {
        String good = command("SET", "a", "1");

        Reading reading = read(bytes(good + "*3\r\n$1000000000\r\nSET\r\n"), 64);

        assertThat(reading).isEqualTo(new Reading(List.of("SET a 1"), good.length(), true));
    }

    @Test
    void givenRandomFiles_whenReadInBlocksOfAnySize_thenAllCommandsComeOut() throws IOException {
        for (int seed = 0; seed < 300; seed++) {
            var random = new SplittableRandom(seed);
            var text = new StringBuilder();
            List<String> expected = new ArrayList<>();
            int units = random.nextInt(30);
            for (int u = 0; u < units; u++) {
                int size = random.nextInt(4) == 0 ? 1 + random.nextInt(5) : 1;
                text.append(size > 1 ? command("MULTI") : "");
                for (int i = 0; i < size; i++) {
                    String value = "v".repeat(random.nextInt(random.nextInt(10) == 0 ? 500 : 20));
                    expected.add("SET k" + u + " " + value);
                    text.append(command("SET", "k" + u, value));
                }
                text.append(size > 1 ? command("EXEC") : "");
            }

            Reading reading = read(bytes(text.toString()), 1 + random.nextInt(300));

            assertThat(reading.commands()).as("seed %s", seed).isEqualTo(expected);
            assertThat(reading.cutOff()).as("seed %s", seed).isFalse();
            assertThat(reading.validBytes()).as("seed %s", seed).isEqualTo(text.length());
        }
    }
}
