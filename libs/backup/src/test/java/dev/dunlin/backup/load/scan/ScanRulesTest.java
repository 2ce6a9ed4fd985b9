// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.scan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.backup.follow.Counters;
import dev.dunlin.backup.server.ServerInfo;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

public class ScanRulesTest {
    /// {@return the counters of a server that has run these commands, each once} Null stands for one that does not show them.
    public static Counters counters(Map<String, String> info, @Nullable String commands) {
        Map<String, Counters.Calls> calls = new HashMap<>();
        for (String name : commands == null ? new String[0] : commands.split(" ", -1)) {
            var kind =
                    switch (name) {
                        case "info", "get" -> Counters.Kind.READ;
                        case "renamed" -> Counters.Kind.UNKNOWN;
                        default -> Counters.Kind.WRITE;
                    };
            calls.merge(
                    name,
                    new Counters.Calls(1, kind),
                    (old, _) -> new Counters.Calls(old.count() + 1, kind));
        }
        return new Counters(new ServerInfo(info), calls);
    }

    private static Map<String, String> info(String changes, String saved, String expired) {
        return Map.of(
                "rdb_changes_since_last_save",
                changes,
                "rdb_last_save_time",
                saved,
                "expired_keys",
                expired);
    }

    @ParameterizedTest
    @CsvSource({
        "5, 5, 1, 0, , EXACT",
        "5, 6, 1, 0, , INEXACT",
        "0, 0, 2, 0, , UNKNOWN",
        "5, 0, 1, 0, , UNKNOWN",
        "'', '', 1, 0, , UNKNOWN",
        // A write that has changed nothing.
        "5, 5, 1, 0, set info info blpop, EXACT",
        // A save.
        "5, 0, 2, 0, set info info get, EXACT",
        "5, 0, 2, 0, set info info set, INEXACT",
        // A service without the section persistence.
        "'', '', 1, 0, set info info get, EXACT",
        "'', '', 1, 0, set info info xack, INEXACT",
        "'', '', 1, 0, set info info renamed, UNKNOWN",
        // Valkey 9.2 counts expiry as a change.
        "5, 8, 1, 3, set info info, EXACT",
        "5, 8, 1, 3, set info info set, INEXACT",
        "5, 9, 1, 3, set info info, INEXACT",
        "5, 8, 1, 3, , UNKNOWN",
        // Statistics that were reset, or stand still.
        "5, 0, 2, 0, info info, UNKNOWN",
        "5, 0, 2, 0, set info, UNKNOWN"
    })
    void givenCountersBeforeAndAfter_whenCompared_thenTheCopyIsExactOnlyIfTheyExcludeAWrite(
            String before,
            String after,
            String saved,
            String expired,
            @Nullable String commands,
            Verdict verdict) {
        assertThat(
                        ScanRules.verdict(
                                counters(
                                        info(before, "1", "0"),
                                        commands == null ? null : "set info"),
                                counters(info(after, saved, expired), commands)))
                .isEqualTo(verdict);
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
