// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class KnownCopyTest {
    @Test
    void givenACopy_whenEncoded_thenItHasTheTextThatEarlierReleasesRead() {
        var parts =
                List.of(
                        new KnownCopy.Part(SlotSet.parse("0-99"), 3),
                        new KnownCopy.Part(SlotSet.parse("100-16383"), -1));
        var copy = new KnownCopy(KnownCopy.Kind.LOST_NODE, "/a;b+c%", 5, parts);
        String text = "kind=lost_node;place=/a%3Bb%2Bc%25;time=5;keys=3@0-99;keys=-1@100-16383";

        assertThat(copy.encode()).isEqualTo(text);
        assertThat(KnownCopy.parse(text)).contains(copy);
    }
}
