// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.offheap;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HugePagesTest {
    private static final long MIB = 1 << 20;

    /// So that huge pages begin at 4 MiB.
    private static final long START = -12 * MIB;

    private static final long END = 64 * MIB;

    private final List<String> advised = new ArrayList<>();
    private final HugePages pages =
            new HugePages(
                    START,
                    END,
                    (address, bytes, huge) ->
                            advised.add(
                                    (huge ? "huge " : "small ")
                                            + address / MIB
                                            + "-"
                                            + (address + bytes) / MIB));

    @Test
    void givenDataThatGrows_whenItLeavesTheFirstMegabytes_thenEachPartIsAdvisedOnce() {
        for (long at = 0; at < 7 * MIB; at += 4096) {
            pages.taken(at, at + 4096, END);
        }

        assertThat(advised).containsExactly("huge 4-6", "huge 6-8");
    }

    @Test
    void givenAHole_whenItIsUsedAgain_thenOnlyPartsThatWereWhollyFreeBecomeHuge() {
        pages.taken(0, 16 * MIB, END);
        pages.released(7 * MIB, 11 * MIB);

        pages.taken(7 * MIB, 11 * MIB - 4096, 11 * MIB);

        assertThat(advised).containsExactly("huge 4-16", "small 6-12", "huge 8-10");
    }
}
