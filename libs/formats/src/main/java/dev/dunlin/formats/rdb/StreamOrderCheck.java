// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

/// Checks that the ids of one stream ascend. The store puts them in order if they do not.
///
/// Thread: one reader.
final class StreamOrderCheck {
    private static final String LOWERED = "a stream whose last id was set below a deleted entry";

    private static final class Id {
        long ms;
        long seq;

        int comparedTo(long otherMs, long otherSeq) {
            return ValueCommands.compare(ms, seq, otherMs, otherSeq);
        }

        void set(long newMs, long newSeq) {
            ms = newMs;
            seq = newSeq;
        }
    }

    private final RdbDecoder decoder;
    private final Id node = new Id();

    /// The previous entry, which may be deleted.
    private final Id previous = new Id();

    // Of the entries that are not deleted; 0-0 while there is none.
    private final Id lowest = new Id();
    private final Id highest = new Id();

    StreamOrderCheck(RdbDecoder decoder) {
        this.decoder = decoder;
    }

    /// {@return whether XADD can add such an entry} Others are not loaded.
    static boolean isPossible(long ms, long seq, long fields) {
        return (ms | seq) != 0 && fields > 0;
    }

    void node(long ms, long seq) {
        node.set(ms, seq);
    }

    /// Takes the next entry of the node. Its id is relative to that of the node.
    void entry(long msDelta, long seqDelta, long fields, boolean deleted)
            throws RdbFormatException {
        long ms = node.ms + msDelta;
        long seq = node.seq + seqDelta;
        if (!deleted && !isPossible(ms, seq, fields)) {
            decoder.inconsistent(
                    "a stream entry without fields or with the id 0-0, which is left out");
            return;
        }
        if (!deleted && highest.comparedTo(ms, seq) >= 0) {
            decoder.inconsistent(
                    "stream entries out of order; of those with the same id, the first is kept");
        } else if (previous.comparedTo(ms, seq) >= 0) {
            decoder.repaired(LOWERED);
        }
        previous.set(ms, seq);
        if (!deleted && highest.comparedTo(ms, seq) < 0) {
            highest.set(ms, seq);
        }
        if (!deleted && (lowest.comparedTo(0, 0) == 0 || lowest.comparedTo(ms, seq) > 0)) {
            lowest.set(ms, seq);
        }
    }

    /// {@return the stated facts, corrected where they contradict the entries}
    StreamPart.Facts checked(StreamPart.Facts stated) throws RdbFormatException {
        boolean raised = highest.comparedTo(stated.lastMs(), stated.lastSeq()) > 0;
        if (raised) {
            decoder.inconsistent("a stream entry above the last id");
        }
        long added = stated.entriesAdded();
        if (added < 0) {
            decoder.repaired(StreamReader.OVERFLOW);
            added = Long.MAX_VALUE;
        } else if (added < stated.length()) {
            decoder.inconsistent("a stream with more entries than were ever added");
            added = stated.length();
        }
        if (!decoder.hasRepaired()) {
            return stated;
        }
        return new StreamPart.Facts(
                stated.length(),
                raised ? highest.ms : stated.lastMs(),
                raised ? highest.seq : stated.lastSeq(),
                stated.complete(),
                lowest.ms,
                lowest.seq,
                stated.maxDeletedMs(),
                stated.maxDeletedSeq(),
                added);
    }
}
