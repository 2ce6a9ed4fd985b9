// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.controlplane.load.KeySums.Database;
import dev.dunlin.controlplane.load.KeySums.Prefix;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeySumsTest {
    private final KeySums sums = new KeySums();

    private static KeySum exactly(long keys, long bytes) {
        return new KeySum(keys, bytes, false);
    }

    @ParameterizedTest
    @CsvSource({
        "counter, ''",
        "12345, ''",
        "fa93c0de77, ''",
        "d12345678, d",
        "RS_123, RS_",
        "app2::user:7, app app2:: app2::user:",
        "{cart}:7, {cart}:",
        "a:b:c:d:e:f:g:h, a: a:b: a:b:c: a:b:c:d: a:b:c:d:e: a:b:c:d:e:f:"
    })
    void givenAName_whenCut_thenPrefixesEndAfterPunctuationOrBeforeANumber(
            String name, String prefixes) {
        assertThat(String.join(" ", KeyPrefixes.of(name))).isEqualTo(prefixes);
    }

    @Test
    void givenALongName_whenCut_thenNoPrefixIsLong() {
        assertThat(KeyPrefixes.of("a:" + "b".repeat(KeyPrefixes.BYTES_MAX) + ":c"))
                .containsExactly("a:");
    }

    @Test
    void givenManyTinyKeysWithIds_whenSummed_thenTheirPrefixIsFirstAndExact() {
        sums.add(0, "shop:cart:1", 100_000);
        sums.add(0, "shop:cart:2", 100_000);
        sums.add(0, "shop:stock", 50_000);
        sums.add(0, "only:one", 7);
        for (int i = 0; i < 10_000; i++) {
            sums.add(3, "spam_token:" + i + ":n", 50);
        }

        assertThat(sums.prefixes())
                .containsExactly(
                        new Prefix("spam_token:", 0, exactly(10_000, 500_000)),
                        new Prefix("shop:", 0, exactly(3, 250_000)),
                        new Prefix("shop:cart:", 1, exactly(2, 200_000)));
        assertThat(sums.others()).isEqualTo(exactly(1, 7));
        assertThat(sums.databases())
                .containsExactly(
                        new Database(3, exactly(10_000, 500_000)),
                        new Database(0, exactly(4, 250_007)));
    }

    @Test
    void givenAPrefixThatBeginsWithAnother_whenSummed_thenItIsNotWithinThatOne() {
        for (String name : new String[] {"app1", "app2", "app3", "apple:x:1", "apple:x:2"}) {
            sums.add(0, name, 10);
        }

        assertThat(sums.prefixes())
                .containsExactly(
                        new Prefix("app", 0, exactly(3, 30)),
                        new Prefix("apple:x:", 0, exactly(2, 20)));
    }

    @Test
    void givenMorePrefixesThanAreCounted_whenABigOneComesLate_thenItIsFoundAndMarked() {
        for (int i = 0; i < 3 * KeySums.PREFIXES_COUNTED_MAX; i++) {
            sums.add(0, i + ":x", 50);
        }
        for (int i = 0; i < 100; i++) {
            sums.add(0, "late:" + i, 50);
        }

        assertThat(sums.prefixes())
                .containsExactly(new Prefix("late:", 0, new KeySum(100, 5000, true)));
        assertThat(sums.others().estimated()).isTrue();
    }

    @Test
    void givenRandomNames_whenFewAreCounted_thenTheSumsStayWithinTheirBound() {
        int capacity = 64;
        var table = new BiggestSums(capacity);
        Map<String, Long> model = new HashMap<>();
        var random = new Random(1);
        long total = 0;
        for (int i = 0; i < 20_000; i++) {
            String name = "n" + random.nextInt(1 << random.nextInt(14));
            long bytes = 1L + random.nextInt(100);
            table.add(name, bytes);
            model.merge(name, bytes, Long::sum);
            total += bytes;
        }

        long errorMax = 2 * total / capacity;
        Map<String, KeySum> counted = new HashMap<>();
        table.within("").forEach(each -> counted.put(each.name(), each.sum()));
        assertThat(counted).hasSizeBetween(1, capacity);
        model.forEach((name, bytes) -> {
            KeySum sum = counted.getOrDefault(name, new KeySum(0, 0, true));
            assertThat(bytes - sum.bytes()).as(name).isBetween(0L, sum.estimated() ? errorMax : 0);
        });
    }
}
