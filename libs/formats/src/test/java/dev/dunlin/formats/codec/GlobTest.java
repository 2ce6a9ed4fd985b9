// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.codec;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.memory.NativeRegion;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class GlobTest {
    private static final String[] GLOB = {"a", "b", "c", "*", "?", "[a-b]", "[^b]", "[c-b]", "\\*"};
    private static final String[] REGEX = {
        "a", "b", "c", ".*", ".", "[a-b]", "[^b]", "[b-c]", "\\*"
    };

    @AutoClose private final NativeRegion region = NativeRegion.reserve(64);
    private final Random random = new Random(1);

    @Test
    void givenWellFormedPatterns_whenMatched_thenTheyAgreeWithRegularExpressions() {
        int matched = 0;
        for (int i = 0; i < 20_000; i++) {
            var glob = new StringBuilder();
            var regex = new StringBuilder();
            for (int part : random.ints(random.nextInt(5), 0, GLOB.length).toArray()) {
                glob.append(GLOB[part]);
                regex.append(REGEX[part]);
            }
            String text = text("abc*", 1 + random.nextInt(4));
            boolean expected = text.matches(regex.toString());

            assertThat(matches(glob.toString(), text, false))
                    .as("%s on %s", glob, text)
                    .isEqualTo(expected);
            matched += expected ? 1 : 0;
        }
        assertThat(matched).isGreaterThan(1000);
    }

    /// Ignoring the case takes no shortcut, and changes nothing for these characters.
    @Test
    void givenAnyPatternAndText_whenMatched_thenTheShortcutsChangeNothing() {
        for (int i = 0; i < 20_000; i++) {
            String glob = text("aab**?[]^-\\", random.nextInt(6));
            String text = text("aab\\", random.nextInt(5));

            assertThat(matches(glob, text, false))
                    .as("%s on %s", glob, text)
                    .isEqualTo(matches(glob, text, true));
        }
    }

    private String text(String characters, int length) {
        var text = new StringBuilder();
        random.ints(length, 0, characters.length()).forEach(i -> text.append(characters.charAt(i)));
        return text.toString();
    }

    private boolean matches(String glob, String text, boolean ignoreCase) {
        Memory.copyIn(text.getBytes(ISO_8859_1), 0, region.address(), text.length());
        var matcher = new Glob(glob.getBytes(ISO_8859_1), ignoreCase);
        boolean onHeap = matcher.matches(text.getBytes(ISO_8859_1));
        assertThat(matcher.matches(region.address(), text.length())).isEqualTo(onHeap);
        return onHeap;
    }
}
