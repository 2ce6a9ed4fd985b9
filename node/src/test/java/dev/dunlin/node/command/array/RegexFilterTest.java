// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.array;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.re2j.Pattern;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.offheap.ScratchRegion;
import dev.dunlin.testkit.Seeds;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// The filter beside the matcher.
class RegexFilterTest {
    @AutoClose private final ScratchRegion region = new ScratchRegion(1 << 20);

    private static String pick(Random random, String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    /// @param exact whether to use only what the filter checks
    private static String expression(Random random, int depth, boolean exact) {
        var text = new StringBuilder();
        for (int i = random.nextInt(4); i >= 0; i--) {
            text.append(
                    depth > 0 && random.nextInt(3) == 0
                            ? "(" + expression(random, depth - 1, exact) + ")"
                            : pick(
                                    random,
                                    "a",
                                    "a",
                                    "b",
                                    ".",
                                    "[^a]",
                                    "\\x62",
                                    "^",
                                    "$",
                                    exact ? " " : "\\b"));
            text.append(
                    pick(
                            random,
                            "",
                            "",
                            "",
                            "*",
                            "+",
                            "?",
                            exact ? "{1}" : pick(random, "{2}", "{0}", "{,2}")));
            text.append(random.nextInt(8) == 0 ? "|" : "");
        }
        return text.toString();
    }

    @Test
    void givenAnyExpression_whenFiltered_thenEachMatchPassesAndNoOtherTextOfASimpleOne() {
        Seeds.forEach(
                1000,
                random -> {
                    boolean exact = random.nextBoolean();
                    // The filler makes the places before and after it share their bits.
                    String source =
                            expression(random, exact ? 1 : 2, exact)
                                    + (exact || random.nextBoolean() ? "" : "c?".repeat(60))
                                    + expression(random, 1, exact);
                    var filter = new RegexFilter();
                    RegexSyntax.Part whole = RegexSyntax.toRe2(source, false, filter);
                    Pattern pattern = Pattern.compile(whole.text());
                    for (int i = 0; i < 10; i++) {
                        var text = new StringBuilder();
                        random.ints(random.nextInt(7), 0, 3)
                                .forEach(c -> text.append("ab ".charAt(c)));
                        Memory.copyIn(
                                text.toString().getBytes(ISO_8859_1),
                                0,
                                region.address(),
                                text.length());
                        boolean matches = pattern.matcher(text).find();
                        if (matches || exact) {
                            assertThat(
                                            filter.mayMatch(
                                                    whole.ends(), region.address(), text.length()))
                                    .as("/%s/ in '%s'", source, text)
                                    .isEqualTo(matches);
                        }
                    }
                });
    }
}
