// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Optional;

/// A backup's directory is named after its time in UTC.
public final class BackupName {
    private static final DateTimeFormatter FORMAT =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    private BackupName() {}

    public static String of(Instant time) {
        return FORMAT.format(time);
    }

    /// {@return empty for any other name}
    public static Optional<Instant> timeOf(String name) {
        try {
            return Optional.of(FORMAT.parse(name, Instant::from));
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }
}
