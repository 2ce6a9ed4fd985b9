// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.backup.server.ServerInfo;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScanRulesTest {
    private static ServerInfo info(String changes, String saved) {
        return new ServerInfo(
                Map.of("rdb_changes_since_last_save", changes, "rdb_last_save_time", saved));
    }

    @ParameterizedTest
    @CsvSource({
        "5,5,1,exact",
        "5,6,1,was written",
        "0,0,2,does not show",
        "5,0,1,does not show",
        "'','',1,does not show"
    })
    void givenTwoCounts_whenCompared_thenOnlyEqualOnesWithoutASaveAreExact(
            String before, String after, String saved, String verdict) {
        assertThat(ScanRules.doubt(info(before, "1"), info(after, saved)).orElse("exact"))
                .startsWith(verdict);
    }

    @ParameterizedTest
    @CsvSource({"dunlin_version,1.0.0,Dunlin node", "master_link_status,down,may be old"})
    void givenAnUnsuitableSource_whenChecked_thenItIsRefused(
            String field, String value, String reason) {
        assertThatThrownBy(() ->
                        ScanRules.requireScannable("a:1", new ServerInfo(Map.of(field, value))))
                .hasMessageContaining(reason);
    }
}
