// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Data that a node has kept in its `dir` instead of deleting it. Times are Unix times in milliseconds, by that node's clock.
///
/// @param name unique on its node; letters, digits, dots and hyphens
/// @param reason why it was set aside, as one word such as `damaged`
/// @param dataMs when the newest write in it was made, as far as the node knows
/// @param keys -1 if it is not known
/// @param slots those that it may have keys of
/// @param position that of its last write; null for files, and in older copies
/// @param merge null unless `clusterctl` has reported one
public record SetAsideCopy(
        String name,
        String reason,
        long setAsideMs,
        long dataMs,
        long keys,
        long bytes,
        SlotSet slots,
        @Nullable LogPosition position,
        @Nullable Merge merge) {
    /// A merge of the copy that has run to its end.
    ///
    /// @param whole whether it took all keys, and not only those of a pattern
    /// @param clusterId that of the cluster which got the keys; empty if it has none
    public record Merge(long timeMs, boolean whole, String clusterId) {
        private static Merge parse(String text) {
            String[] parts = Fields.split(text, ",", 3);
            return new Merge(Long.parseLong(parts[0]), parts[1].equals("all"), parts[2]);
        }

        @Override
        public String toString() {
            return timeMs + "," + (whole ? "all" : "some") + "," + clusterId;
        }
    }

    /// The reason for the data of a node that was declared lost.
    public static final String LOST = "lost";

    /// The reason for data that a full sync replaces.
    public static final String REPLACED = "replaced";

    /// The reason for the keys of slots that another shard has claimed without a migration.
    public static final String CLAIMED = "claimed";

    /// The reason for data that a recovery replaces.
    public static final String RECOVERY = "recovery";

    /// The reason for damaged files. With it, SETASIDE SAVE makes a node that waits for a repair go on without data.
    public static final String DAMAGED = "damaged";

    /// INFO has one field for each copy: this text and a number.
    public static final String FIELD_PREFIX = "set_aside_";

    /// The field of INFO that is 1 while a node writes a copy. Redis and Valkey lack it.
    public static final String IN_PROGRESS = "set_aside_in_progress";

    /// The field of INFO that says `ok` or `err` of the last attempt.
    public static final String LAST_STATUS = "set_aside_last_status";

    /// The field of INFO with the reason for `err`.
    public static final String LAST_ERROR = "set_aside_last_error";

    private static final Pattern FIELD = Pattern.compile(FIELD_PREFIX + "\\d{1,9}");

    /// A copy whose position is not known.
    public SetAsideCopy(
            String name,
            String reason,
            long setAsideMs,
            long dataMs,
            long keys,
            long bytes,
            SlotSet slots) {
        this(name, reason, setAsideMs, dataMs, keys, bytes, slots, null);
    }

    /// A copy that was never merged.
    public SetAsideCopy(
            String name,
            String reason,
            long setAsideMs,
            long dataMs,
            long keys,
            long bytes,
            SlotSet slots,
            @Nullable LogPosition position) {
        this(name, reason, setAsideMs, dataMs, keys, bytes, slots, position, null);
    }

    /// {@return the copy after a further merge} One of some keys adds nothing to one of all keys.
    public SetAsideCopy after(Merge next) {
        return merge != null && merge.whole && !next.whole && merge.clusterId.equals(next.clusterId)
                ? this
                : new SetAsideCopy(
                        name, reason, setAsideMs, dataMs, keys, bytes, slots, position, next);
    }

    /// {@return whether the node with this INFO can set data aside}
    public static boolean isSupported(Map<String, String> info) {
        return info.containsKey(IN_PROGRESS);
    }

    /// {@return the copies that a node's INFO reports, the oldest first}
    public static List<SetAsideCopy> of(Map<String, String> info) {
        return info.entrySet().stream()
                .filter(field -> FIELD.matcher(field.getKey()).matches())
                .map(field -> parse(field.getValue().strip()))
                .sorted(
                        Comparator.comparingLong(SetAsideCopy::setAsideMs)
                                .thenComparing(SetAsideCopy::name))
                .toList();
    }

    /// @throws IllegalArgumentException if it is not a text of [#toString] or [#infoText]
    public static SetAsideCopy parse(String text) {
        Fields fields = Fields.parse(text);
        return new SetAsideCopy(
                fields.text("name"),
                fields.text("reason"),
                fields.number("time"),
                fields.number("data-time"),
                fields.number("keys"),
                fields.number("bytes"),
                fields.slots("slots"),
                fields.optional("position").map(LogPosition::parse).orElse(null),
                fields.optional("merged")
                        .or(() -> fields.optional("merge").map(each -> each.replace('/', ',')))
                        .map(Merge::parse)
                        .orElse(null));
    }

    /// {@return the text for INFO} It has no comma, because redis-py 4 expects a `=` after each one in such a line.
    public String infoText() {
        return fieldsButMerge()
                .addAll(
                        "merge",
                        Stream.ofNullable(merge).toList(),
                        each -> each.toString().replace(',', '/'))
                .toString();
    }

    @Override
    public String toString() {
        return fieldsButMerge().addAll("merged", Stream.ofNullable(merge).toList()).toString();
    }

    private Fields fieldsButMerge() {
        return new Fields()
                .add("name", name)
                .add("reason", reason)
                .add("time", setAsideMs)
                .add("data-time", dataMs)
                .add("keys", keys)
                .add("bytes", bytes)
                .add("slots", slots)
                .addAll("position", Stream.ofNullable(position).toList());
    }
}
