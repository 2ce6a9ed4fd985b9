// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.model;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeyFilterTest {
    private static List<KeyPattern> patterns(String... texts) {
        return Stream.of(texts).map(KeyPattern::new).toList();
    }

    @Test
    void givenBytesAsClusterctlPrintsThem_whenMatched_thenEachStandsForThatByteAlone() {
        assertThat(new KeyPattern("é\\xc3\\xA9").matches("éé".getBytes(UTF_8))).isTrue();
        assertThat(new KeyPattern("\\xff*").matches(new byte[] {-1, 0})).isTrue();
        assertThat(new KeyPattern("\\x2a").matches("a".getBytes(UTF_8))).isFalse();
        assertThat(new KeyPattern("\\\\x41").matches("\\x41".getBytes(UTF_8))).isTrue();
    }

    @Test
    void givenPatternsThatOverlapOrAreMistyped_whenKeysPass_thenOnlyTheMistypedAreNamed() {
        var filter = new KeyFilter(patterns("a*", "a1", "b"), patterns("a?", "a1", "a2,a3"));

        assertThat(filter.takes("a1".getBytes(UTF_8))).isFalse();

        assertThat(filter.unmatched().map(Guess::sign))
                .contains("--match \"b\" matches no key; --exclude \"a2,a3\" leaves out no key");
    }

    @Test
    void givenAnExclusionOfKeysThatNoMatchChooses_whenTheyPass_thenItIsNotMistyped() {
        var filter = new KeyFilter(patterns("a*"), patterns("b*"));

        assertThat(filter.takes("a".getBytes(UTF_8))).isTrue();
        assertThat(filter.takes("b".getBytes(UTF_8))).isFalse();

        assertThat(filter.unmatched()).isEmpty();
    }

    @Test
    void givenAKeyThatALogDeletes_whenItIsOnlyNoted_thenItProvesAnExclusionButNoMatch() {
        var filter = new KeyFilter(patterns("a*"), patterns("a1"));

        filter.noteExisted("a1".getBytes(UTF_8));

        assertThat(filter.includes("a1".getBytes(UTF_8))).isTrue();
        assertThat(filter.unmatched().map(Guess::sign)).contains("--match \"a*\" matches no key");
    }

    @Test
    void givenNoTypedPattern_whenNoKeyPasses_thenNothingIsMistyped() {
        assertThat(KeyFilter.ALL.withoutFunctions().unmatched()).isEmpty();
    }
}
