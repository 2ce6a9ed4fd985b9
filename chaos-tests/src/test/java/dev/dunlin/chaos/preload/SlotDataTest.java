// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.preload;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.chaos.client.Outcome;
import dev.dunlin.chaos.client.RawRespClient;
import dev.dunlin.chaos.client.Reply;
import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.RedisServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The expected data is what Redis makes of the same commands, and any other data is reported.
class SlotDataTest {
    private static final int STEPS = 10;

    @AutoClose private final RedisServer redis;
    @AutoClose private final RawRespClient client;

    SlotDataTest(@TempDir Path dir) throws IOException {
        redis = Judge.startNewest(dir);
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), redis.port());
        client = new RawRespClient(address, null, Duration.ofSeconds(60));
    }

    @ParameterizedTest
    @CsvSource({"1500000, 5, 0", "1500000, 1, 50", "15000, 5, 200", "16000, 5, 200"})
    void givenALoadThatWasRepeated_whenStepsAreTaken_thenNothingDiffers(
            int bytes, int unwritten, int steps) {
        var data = new SlotData("{a}", bytes, unwritten, 1);
        store(data, 0);
        store(data, steps);

        assertThat(data.differences(steps, this::call)).isEmpty();
    }

    @Test
    void givenOneWrongElement_whenCompared_thenItsKeyIsNamed() {
        var data = new SlotData("{a}", 800_000, 5, 1);
        for (String damage :
                List.of(
                        "DEL ~{a}key:1100",
                        "APPEND ~{a}key:0 x",
                        "LSET ~{a}list -1 x",
                        "RPUSH ~{a}list x",
                        "HSET ~{a}hash f1100 x",
                        "HSET ~{a}hash other x",
                        "ZPOPMAX ~{a}zset",
                        "ZADD ~{a}zset -1 x",
                        "XDEL ~{a}stream 1101-0",
                        "XACK ~{a}stream g 1101-0",
                        "XCLAIM ~{a}stream g other 0 1101-0 JUSTID",
                        "XCLAIM ~{a}stream g c1 0 1101-0",
                        "XGROUP SETID ~{a}stream g 5",
                        "INCR ~{a}steps")) {
            store(data, STEPS);
            call(List.of(damage.split(" ", -1)));

            assertThat(data.differences(STEPS, this::call))
                    .as(damage)
                    .singleElement()
                    .asString()
                    .contains(damage.replaceFirst(".*(~[^ :]+).*", "$1"));
        }
    }

    @Test
    void givenAMissingStep_whenCompared_thenTheCounterAndEveryShapeDiffer() {
        var data = new SlotData("{a}", 100_000, 5, 1);
        store(data, STEPS - 1);

        assertThat(data.differences(STEPS, this::call)).hasSize(6);
    }

    private void store(SlotData data, int steps) {
        Stream.concat(data.load(), IntStream.rangeClosed(1, steps).mapToObj(data::write))
                .forEach(batch -> {
                    assertThat(client.sendAll(batch)).isEmpty();
                    batch.forEach(_ -> assertThat(client.receive()).matches(Outcome::isOk));
                });
    }

    private Reply call(List<String> command) {
        return ((Outcome.Ok) client.invoke(command.toArray(String[]::new))).reply();
    }
}
