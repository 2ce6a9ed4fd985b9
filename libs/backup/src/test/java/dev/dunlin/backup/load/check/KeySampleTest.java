// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.check;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.load.model.KeyChanges;
import dev.dunlin.backup.load.model.KeyCount;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.formats.rdb.ValueCommands;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeySampleTest {
    private static byte[] key(Object name) {
        return name.toString().getBytes(UTF_8);
    }

    private static KeyChanges.Difference compared(
            KeySample sample, boolean replaces, Stream<?> target) {
        var comparison = sample.new Comparison(replaces, SlotSet.EMPTY);
        target.forEach(name -> comparison.add(0, key(name)));
        return comparison.result();
    }

    @Test
    void givenMoreKeysThanItKeeps_whenCompared_thenTheCountsAreCloseEstimates() {
        var sample = new KeySample(5000);
        IntStream.range(0, 100_000).forEach(i -> sample.add(0, key("order:" + i)));

        var keys =
                compared(
                        sample, true, IntStream.range(30_000, 150_000).mapToObj(i -> "order:" + i));

        assertThat(keys.added().count()).isBetween(27_000L, 33_000L);
        assertThat(keys.overwritten().count()).isBetween(63_000L, 77_000L);
        assertThat(keys.deleted().count()).isBetween(45_000L, 55_000L);
        assertThat(keys.deleted().accuracy()).isEqualTo(KeyCount.Accuracy.ESTIMATE);
    }

    @Test
    void givenALogThatIsReadBeforeItsSnapshot_whenMerged_thenTheLogDecides() {
        var sample = new KeySample(100);
        sample.apply(0, ValueCommands.words("DEL", "gone"));
        sample.apply(0, ValueCommands.words("RENAME", "old", "new"));
        sample.apply(1, ValueCommands.words("FLUSHDB"));
        sample.apply(1, ValueCommands.words("SET", "both", 1));
        Stream.of("gone", "old", "both").forEach(name -> sample.add(0, key(name)));
        sample.add(1, key("flushed"));

        var keys = compared(sample, false, Stream.of("gone", "both", "both", "own"));

        assertThat(keys.added().names()).containsExactly("\"new\"", "\"both\" in database 1");
        assertThat(keys.overwritten().names()).containsExactly("\"both\"");
        assertThat(keys.deleted().names()).containsExactly("\"gone\"");
        assertThat(sample.flushed().count()).isOne();
    }
}
