// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.stream;

import dev.dunlin.base.Invariant;
import dev.dunlin.store.value.encoding.Listpack;
import dev.dunlin.store.value.encoding.ListpackEncoding;

/// Translates between a [StreamNode] and the listpack that Redis has for it, in memory and in files.
///
/// ```
/// live | deleted | n | field 1 ... field n | 0                                    the master entry
/// flags | ms delta | seq delta | value 1 ... value n | n + 3                      an entry with the master's fields
/// flags | ms delta | seq delta | m | field 1 | value 1 ... value m | 2 m + 4      an entry with fields of its own
/// ```
///
/// The last number of an entry says how many elements to go back to its flags.
///
/// Thread: one owner.
public final class StreamListpack {
    /// By so much an entry can be longer than in a listpack, if its sequence is very high.
    private static final int ENTRY_GROWTH_BYTES_MAX = 8;

    private final StreamEntry entry = new StreamEntry();

    // The addresses that are read and written next.
    private long from;
    private long to;

    /// How many elements have been written to a listpack.
    private int elements;

    /// The lowest id that the next entry which is read may have.
    private final StreamId nextId = new StreamId();

    private boolean regular;

    /// {@return the size of a node's listpack}
    public static int bytes(long content) {
        return Listpack.EMPTY_BYTES
                + numberBytes(StreamNode.live(content))
                + numberBytes(StreamNode.deleted(content))
                + numberBytes(StreamNode.fields(content))
                + numberBytes(0)
                + StreamNode.fileBytes(content);
    }

    /// {@return what an entry of a node takes in a listpack, besides its texts}
    static int frameBytes(long content, StreamEntry of) {
        return numberBytes(of.flags())
                + numberBytes(of.ms() - StreamNode.ms(content))
                + numberBytes(of.seq() - StreamNode.seq(content))
                + (of.hasMasterFields() ? 0 : numberBytes(of.fields()))
                + numberBytes(wayBack(of));
    }

    private static int numberBytes(long number) {
        return ListpackEncoding.integerBytes(number) + 1;
    }

    private static int wayBack(StreamEntry of) {
        return of.texts() + (of.hasMasterFields() ? 3 : 4);
    }

    /// Makes the [#bytes] bytes at `listpack` the listpack of a node.
    public void write(long content, int nodeBytes, long listpack) {
        Listpack.writeEmpty(listpack);
        to = listpack + Listpack.first(listpack);
        elements = 0;
        writeNumber(StreamNode.live(content));
        writeNumber(StreamNode.deleted(content));
        writeNumber(StreamNode.fields(content));
        writeTexts(content + StreamNode.firstField(content), StreamNode.fields(content));
        writeNumber(0);
        for (int at = StreamNode.firstEntry(content); at < nodeBytes; at = entry.end()) {
            entry.read(content, at);
            writeNumber(entry.flags());
            writeNumber(entry.ms() - StreamNode.ms(content));
            writeNumber(entry.seq() - StreamNode.seq(content));
            if (!entry.hasMasterFields()) {
                writeNumber(entry.fields());
            }
            writeTexts(content + entry.firstText(), entry.texts());
            writeNumber(wayBack(entry));
        }
        Listpack.endAt(listpack, to, elements);
        Invariant.check(
                Listpack.bytes(listpack) == bytes(content),
                "a node knows the size of its listpack");
    }

    private void writeNumber(long number) {
        long end = ListpackEncoding.writeInteger(to, number);
        to = ListpackEncoding.writeBacklen(end, (int) (end - to));
        elements++;
    }

    private void writeTexts(long first, int count) {
        to = ListpackEncoding.copyWithBacklens(first, count, to);
        elements += count;
    }

    /// {@return how much room [#read] needs at most}
    long nodeBytesMax(long listpack) {
        return ENTRY_GROWTH_BYTES_MAX * readEntryCount(listpack)
                + StreamNode.HEADER_BYTES
                + Listpack.bytes(listpack);
    }

    /// Writes the node for a listpack that has been checked, and returns its size.
    int read(long ms, long seq, long listpack, long content) {
        nextId.set(ms, seq);
        regular = true;
        long entries = readEntryCount(listpack);
        int fields = (int) readNumber();
        to = StreamNode.begin(content, ms, seq, fields);
        int fieldBytes = readTexts(fields);
        StreamNode.endFields(content, to, fieldBytes);
        readNumber();
        int end = StreamNode.firstEntry(content);
        for (long i = 0; i < entries; i++) {
            end = readEntry(content, end);
        }
        return end;
    }

    /// {@return whether XADD could have built the node of the last [#read]}
    boolean wasRegular() {
        return regular;
    }

    private long readEntryCount(long listpack) {
        from = listpack + Listpack.first(listpack);
        long live = readNumber();
        return live + readNumber();
    }

    private int readEntry(long content, int at) {
        long flags = readNumber();
        long ms = StreamNode.ms(content) + readNumber();
        long seq = StreamNode.seq(content) + readNumber();
        boolean same = (flags & StreamEntry.SAME_FIELDS_FLAG) != 0;
        entry.set(content, ms, seq, same, same ? StreamNode.fields(content) : (int) readNumber());
        regular &=
                entry.isPossible()
                        && nextId.comparedTo(ms, seq) <= 0
                        && nextId.set(ms, seq).increment();
        to = entry.beginWriting(content, at);
        StreamNode.countAdded(content, frameBytes(content, entry) + readTexts(entry.texts()));
        readNumber();
        if ((flags & StreamEntry.DELETED_FLAG) != 0) {
            entry.delete();
        }
        return entry.endWriting(to);
    }

    private long readNumber() {
        long number = Listpack.integer(from, 0);
        from += Listpack.next(from, 0);
        return number;
    }

    /// {@return how many bytes they had in the listpack}
    private int readTexts(int count) {
        long first = from;
        for (int i = 0; i < count; i++) {
            to = ListpackEncoding.copy(from, to);
            from += Listpack.next(from, 0);
        }
        return (int) (from - first);
    }
}
