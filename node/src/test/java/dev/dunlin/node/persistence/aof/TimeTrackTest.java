// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.replication.log.StoredTime;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimeTrackTest {
    /// The base has the time 1000.
    @ParameterizedTest
    @CsvSource({
        "'',                        9000, 1100",
        "'#REPL:a #TIME:2000 #SUM', 9000, 2100",
        "'#REPL:a #TIME:2000 #SUM', 2050, 2050",
        "'#REPL:a #TIME:2000 #SUM', 1,    2000",
        "'#TIME:2000 #REPL:a #SUM', 9000, 9000",
        "'#SUM',                    9000, 9000",
        "'#TIME:-5',                9000, 9000"
    })
    void givenAnIncrement_whenRead_thenItsModificationTimeCountsOnlyWhereItStoresNone(
            String lines, long modifiedMs, long expectedMs) {
        var track = new TimeTrack();
        track.base(StoredTime.parse("1000"));

        track.beginFile(lines.length());
        List.of(lines.split(" ", -1)).forEach(track::annotation);

        assertThat(track.time().timeMs(modifiedMs)).isEqualTo(expectedMs);
    }
}
