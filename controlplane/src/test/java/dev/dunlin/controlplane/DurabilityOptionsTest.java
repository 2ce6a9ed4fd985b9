// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.controlplane.topology.Durability;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DurabilityOptionsTest {
    private static @Nullable Durability wanted(String options) {
        String line =
                "--data-dir d --seeds a:1,a:2,a:3,a:4,a:5,a:6 --ensure-shards 3 --ensure-replicas 1 "
                        + options;
        return Objects.requireNonNull(Options.parse(Map.of(), line.strip().split(" ", -1)).layout())
                .durability();
    }

    @Test
    void givenADurability_whenParsed_thenTheLayoutHasIt() {
        assertThat(wanted("")).isNull();
        assertThat(wanted("--ensure-durability async")).isEqualTo(Durability.ASYNC);
        assertThat(wanted("--ensure-durability lossless --ensure-min-copies 2"))
                .isEqualTo(new Durability(true, 2));
    }

    @Test
    void givenAWrongDurability_whenParsed_thenTheOptionIsNamed() {
        assertThatThrownBy(() -> wanted("--ensure-durability safe"))
                .hasMessageContaining("must be lossless or async");
        assertThatThrownBy(() -> wanted("--ensure-min-copies 2"))
                .hasMessageContaining("needs --ensure-durability lossless");
        assertThatThrownBy(() -> wanted("--ensure-durability lossless --ensure-min-copies 3"))
                .hasMessageContaining("from 1 to 2");
    }
}
