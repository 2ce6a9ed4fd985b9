// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.aof.AofManifest;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LostManifestTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "dump.rdb other.aof.1.incr.aof temp-a.aof.incr |",
                "a.aof.1.base.rdb | a.aof.1.base.rdb",
                "a.aof.1.incr.aof a.aof.1.base.rdb | a.aof.1.base.rdb a.aof.1.incr.aof",
                "a.aof.10.base.aof a.aof.12.incr.aof | a.aof.10.base.aof a.aof.12.incr.aof",
                "a.aof a.aof.2.incr.aof a.aof.1.incr.aof | a.aof a.aof.1.incr.aof a.aof.2.incr.aof",
                // The first increment is from before base 2, or not.
                "a.aof.2.base.rdb a.aof.1.incr.aof a.aof.2.incr.aof | ?",
                "a.aof.1.base.rdb a.aof.2.base.rdb a.aof.2.incr.aof | ?",
                "a.aof.1.base.rdb a.aof.2.incr.aof a.aof.3.incr.aof | ?",
                "a.aof.1.incr.aof | ?",
            })
    void givenNames_whenTheManifestIsLost_thenItIsFoundIfThereIsOneAnswer(
            String names, @Nullable String expected) {
        AofManifest found = LostManifest.find("a.aof", List.of(names.split(" ")));
        String files =
                found == null
                        ? "?"
                        : String.join(
                                " ",
                                found.toLoad().stream().map(AofManifest.AofFile::name).toList());
        assertThat(files).isEqualTo(expected == null ? "" : expected);
    }
}
