// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import dev.dunlin.backup.run.BackupException;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the times that users give for an archive.
public final class RestoreTime {
    private static final Pattern FORM =
            Pattern.compile(
                    "(\\d{4})-?(\\d\\d)-?(\\d\\d)[Tt _]+(\\d\\d):?(\\d\\d)(?::?(\\d\\d)(?:[.,](\\d{1,9}))?)? *((?i:Z|UTC|GMT)|[+-]\\d\\d(?::?\\d\\d)?)?(?:(?<=[+-]\\d{4}) [A-Z]{3,5})?");
    private static final Pattern UNIX_SECONDS = Pattern.compile("@?(\\d{10}(?:\\.\\d{1,9})?)");

    /// As `date -u` prints it. Other names of zones are ambiguous.
    private static final DateTimeFormatter DATE_OUTPUT =
            DateTimeFormatter.ofPattern("EEE MMM d [hh:mm:ss a][HH:mm:ss] 'UTC' uuuu", Locale.US)
                    .withZone(ZoneOffset.UTC);

    private static final String EXAMPLE = "2026-03-01T10:15:00Z";

    private RestoreTime() {}

    /// {@return a time in RFC 3339, in Unix seconds, or as `date -u` prints it}
    public static Instant parse(String text) throws BackupException {
        Matcher unix = UNIX_SECONDS.matcher(text.strip());
        if (unix.matches()) {
            return Instant.ofEpochMilli(
                    new BigDecimal(unix.group(1)).movePointRight(3).longValue());
        }
        try {
            return DATE_OUTPUT.parse(text.strip().replaceAll(" +", " "), Instant::from);
        } catch (DateTimeException _) {
            return parseRfc3339(text);
        }
    }

    /// A space may replace the T, seconds may be missing, and the zone may be written as UTC, +01, +0100 or +0100 CET.
    private static Instant parseRfc3339(String text) throws BackupException {
        Matcher parts = FORM.matcher(text.strip());
        if (!parts.matches()) {
            throw usage(
                    "a time needs a date, a time of day and a zone",
                    "write it like " + EXAMPLE + " or '2026-03-01 11:15:00+01:00'");
        }
        String zone = parts.group(8);
        if (zone == null) {
            throw usage(
                    "the time "
                            + parts.group()
                            + " has no zone. This machine, the nodes and your logs may use different ones, and the restore would be hours off",
                    "add Z for UTC, or an offset such as +01:00");
        }
        try {
            String fraction = Objects.requireNonNullElse(parts.group(7), "");
            return LocalDateTime.of(
                            number(parts, 1),
                            number(parts, 2),
                            number(parts, 3),
                            number(parts, 4),
                            number(parts, 5),
                            number(parts, 6),
                            Integer.parseInt(fraction + "0".repeat(9 - fraction.length())))
                    .toInstant(
                            Character.isLetter(zone.charAt(0))
                                    ? ZoneOffset.UTC
                                    : ZoneOffset.of(zone));
        } catch (DateTimeException e) {
            throw usage(
                    "there is no time " + parts.group() + ": " + e.getMessage(),
                    "write it like " + EXAMPLE);
        }
    }

    private static int number(Matcher parts, int group) {
        return Integer.parseInt(Objects.requireNonNullElse(parts.group(group), "0"));
    }

    private static BackupException usage(String what, String next) {
        return new BackupException(BackupException.Kind.USAGE, what, next);
    }
}
