// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TimersTest {
    private static final String KEY = "OnCalendar=";

    /// {@return the zones in which the clock skips or repeats this time on some day}
    private static List<String> zonesThatDisturb(LocalTime time) {
        List<LocalDate> days =
                LocalDate.of(2027, 1, 1).datesUntil(LocalDate.of(2028, 1, 1)).toList();
        return ZoneId.getAvailableZoneIds().stream()
                .filter(zone ->
                        days.stream()
                                .map(time::atDate)
                                .map(ZoneId.of(zone).getRules()::getValidOffsets)
                                .anyMatch(offsets -> offsets.size() != 1))
                .toList();
    }

    @Test
    void givenThePackagesTimers_whenSummerTimeBeginsOrEnds_thenTheirTimeExistsOnceInEveryZone()
            throws IOException {
        List<Path> timers;
        try (Stream<Path> files = Files.list(Path.of("packages"))) {
            timers = files.filter(file -> file.toString().endsWith(".timer")).toList();
        }
        assertThat(timers).isNotEmpty();
        for (Path timer : timers) {
            assertThat(Files.readAllLines(timer))
                    .as(timer.toString())
                    .filteredOn(line -> line.startsWith(KEY))
                    .map(line -> zonesThatDisturb(LocalTime.parse(line.substring(KEY.length()))))
                    .containsExactly(List.of());
        }
    }
}
