// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import dev.dunlin.node.replication.log.ReplicationId;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A line in an append-only file that says what the data before it corresponds to: `#REPL:<id>:<offset>:<position>`. Other servers skip
/// it as a comment.
///
/// @param id the replication history, or [ReplicationId#NONE] when there is none that another node could know
/// @param offset bytes of its stream up to here
/// @param position where the line begins in the file. When it is elsewhere, the file has been
///     edited, for example to undo a FLUSHALL: then the data is not that of the offset any more
record HistoryMark(ReplicationId id, long offset, long position) {
    static final String PREFIX = "#REPL:";

    /// Ends a file whose edit was confirmed. It never stands at its position, so every release takes that file for edited.
    static final HistoryMark EDITED = new HistoryMark(ReplicationId.NONE, 0, 0);

    private static final Pattern FORM =
            Pattern.compile(PREFIX + "([0-9a-f]{40}):(\\d{1,18}):(\\d{1,18})");

    /// Begins the line that stands where the stream has `n` bytes that the file leaves out: `#SKIP:<n>`.
    private static final String GAP = "#SKIP:";

    /// {@return the line, with its end}
    String line() {
        return PREFIX + id + ":" + offset + ":" + position + "\r\n";
    }

    /// {@return the line for a gap, with its end} It is short, because there is one for each WAIT.
    static String gap(long bytes) {
        return GAP + bytes + "\r\n";
    }

    /// {@return how many bytes of the stream are left out here, 0 when it is another annotation}
    static long gapBytes(String annotation) {
        String number =
                annotation.startsWith(GAP) ? annotation.substring(GAP.length()).strip() : "";
        return number.matches("\\d{1,18}") ? Long.parseLong(number) : 0;
    }

    /// {@return the mark, or empty when it is another annotation}
    static Optional<HistoryMark> parse(String annotation) {
        Matcher form = FORM.matcher(annotation.strip());
        return form.matches()
                ? Optional.of(
                        new HistoryMark(
                                new ReplicationId(form.group(1)),
                                Long.parseLong(form.group(2)),
                                Long.parseLong(form.group(3))))
                : Optional.empty();
    }
}
