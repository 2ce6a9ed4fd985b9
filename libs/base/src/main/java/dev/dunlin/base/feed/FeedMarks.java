// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.feed;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The marks that a primary logs while its change feed is on. Each is `REPLCONF capa NAME:TEXT`, which Redis, Valkey and earlier
/// releases accept and ignore. [#STATE] and [#POSITION] are also fields of RDB files.
public final class FeedMarks {
    /// A [FeedState], which has no id or no text if the feed is off.
    public static final String STATE = "change-feed";

    /// A [StandbyPosition]. It is in one transaction with the writes that lead to it.
    public static final String POSITION = "standby-position";

    /// The Unix time in milliseconds of the writes that follow. They are at most [#TIME_STEP_MS] later.
    public static final String TIME = "written-at";

    /// The same while nothing is written. Files leave it out, and no reply waits for it.
    public static final String IDLE = "idle-at";

    public static final long TIME_STEP_MS = 10;

    /// The capability with which a follower announces itself.
    public static final String FOLLOWER = "dunlin-follower";

    private static final Pattern DIGITS = Pattern.compile("\\d{1,18}");

    private FeedMarks() {}

    /// {@return the time of a [#TIME] or an [#IDLE] mark; 0 for any other text}
    public static long timeOf(String mark) {
        String time = textOf(mark.startsWith(TIME) ? TIME : IDLE, mark);
        return time != null && DIGITS.matcher(time).matches() ? Long.parseLong(time) : 0;
    }

    /// {@return the text of a mark with this name, or null if it has another name}
    public static @Nullable String textOf(String name, String mark) {
        return mark.startsWith(name) && mark.startsWith(":", name.length())
                ? mark.substring(name.length() + 1)
                : null;
    }
}
