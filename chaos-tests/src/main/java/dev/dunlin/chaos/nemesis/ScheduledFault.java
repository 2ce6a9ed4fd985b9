// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// One entry of a fault schedule. Its text is `NAME@START+DURATION:SEED`, such as `pause@1200+3000:77`.
///
/// @param name a name of [FaultTypes#ALL]
/// @param atMs when it starts, from the start of the schedule
/// @param durationMs how long it lasts
/// @param seed decides its victim and its other choices
public record ScheduledFault(String name, long atMs, long durationMs, long seed) {
    private static final Pattern TEXT =
            Pattern.compile("([a-z-]+)@(\\d{1,12})\\+(\\d{1,12}):(-?\\d{1,18})");

    /// Parses the text of [#toString]. Throws `IllegalArgumentException` for another text or an unknown name.
    public static ScheduledFault parse(String text) {
        Matcher parts = TEXT.matcher(text.strip());
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "'"
                            + text
                            + "' is not a scheduled fault; write NAME@START_MS+DURATION_MS:SEED, such as pause@1200+3000:77");
        }
        return new ScheduledFault(
                FaultTypes.single(parts.group(1)).name(),
                Long.parseLong(parts.group(2)),
                Long.parseLong(parts.group(3)),
                Long.parseLong(parts.group(4)));
    }

    /// {@return when its heal begins}
    public long endMs() {
        return atMs + durationMs;
    }

    @Override
    public String toString() {
        return name + "@" + atMs + "+" + durationMs + ":" + seed;
    }
}
