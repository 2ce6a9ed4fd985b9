// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.retention;

import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;

/// A calendar period in UTC. A week begins on Monday.
enum Period {
    DAY(Reason.DAILY),
    WEEK(Reason.WEEKLY),
    MONTH(Reason.MONTHLY);

    final Reason reason;

    Period(Reason reason) {
        this.reason = reason;
    }

    /// {@return a number that two times share if they are in the same period}
    long of(long unixMs) {
        LocalDate day = LocalDate.ofInstant(Instant.ofEpochMilli(unixMs), ZoneOffset.UTC);
        LocalDate first =
                switch (this) {
                    case DAY -> day;
                    case WEEK -> day.with(DayOfWeek.MONDAY);
                    case MONTH -> day.withDayOfMonth(1);
                };
        return first.toEpochDay();
    }
}
