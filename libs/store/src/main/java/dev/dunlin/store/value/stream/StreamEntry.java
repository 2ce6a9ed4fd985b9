// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.stream;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.rdb.ListpackElements;
import dev.dunlin.store.value.encoding.ListpackEncoding;
import dev.dunlin.store.value.encoding.Pack;

/// One entry of a [StreamNode].
///
/// ```
/// u8 flags | ms | seq | value 1 ... value n | back length                    with the master's fields
/// u8 flags | ms | seq | m | field 1 | value 1 ... value m | back length      with fields of its own
/// ```
///
/// Numbers and texts are elements as in a [Pack]; the back length counts the whole entry. `ms` is
/// the difference from the node's id. So is `seq` within the node's first millisecond; after that,
/// sequence numbers have restarted, and are small as they are.
///
/// A flyweight: [#read] an entry, or [#set] one in order to write it.
///
/// Thread: owned by the node's loop.
final class StreamEntry {
    // As in Redis.
    static final int DELETED_FLAG = 1;
    static final int SAME_FIELDS_FLAG = 2;

    private long content;
    private int start;
    private int flags;
    private long msDelta;
    private long storedSeq;
    private int fields;
    private int firstText;

    /// @param ofNode address of the node's content
    StreamEntry read(long ofNode, int at) {
        content = ofNode;
        start = at;
        flags = Memory.getByte(ofNode + at);
        msDelta = Pack.integer(ofNode, at + 1);
        int seqAt = Pack.next(ofNode, at + 1);
        storedSeq = Pack.integer(ofNode, seqAt);
        firstText = Pack.next(ofNode, seqAt);
        if (hasMasterFields()) {
            fields = StreamNode.fields(ofNode);
        } else {
            fields = (int) Pack.integer(ofNode, firstText);
            firstText = Pack.next(ofNode, firstText);
        }
        return this;
    }

    /// Reads the entry that ends at `end`.
    StreamEntry readBefore(long ofNode, int end) {
        return read(ofNode, startBefore(ofNode, end));
    }

    /// {@return the position of the entry that ends at `end`}
    static int startBefore(long ofNode, int end) {
        int bytes = (int) ListpackEncoding.readBacklen(ofNode + end - 1);
        return end - ListpackElements.backlenBytes(bytes) - bytes;
    }

    /// {@return the position of the first entry whose id is not below `id`, or `end`} It reads as little of the others as it can.
    ///
    /// @param id above that of the node
    static int seekBack(long ofNode, int first, int end, StreamId id) {
        long msDelta = id.ms() - StreamNode.ms(ofNode);
        long seqBase = msDelta == 0 ? StreamNode.seq(ofNode) : 0;
        int found = end;
        while (found > first) {
            int at = startBefore(ofNode, found);
            int order = Long.compareUnsigned(Pack.integer(ofNode, at + 1), msDelta);
            if (order == 0) {
                order =
                        Long.compareUnsigned(
                                seqBase + Pack.integer(ofNode, Pack.next(ofNode, at + 1)),
                                id.seq());
            }
            if (order < 0) {
                break;
            }
            found = at;
        }
        return found;
    }

    static boolean isDeleted(long ofNode, int at) {
        return (Memory.getByte(ofNode + at) & DELETED_FLAG) != 0;
    }

    /// Describes a new entry of a node.
    void set(long ofNode, long ms, long seq, boolean masterFields, int fieldCount) {
        content = ofNode;
        flags = masterFields ? SAME_FIELDS_FLAG : 0;
        msDelta = ms - StreamNode.ms(ofNode);
        storedSeq = msDelta == 0 ? seq - StreamNode.seq(ofNode) : seq;
        fields = fieldCount;
    }

    /// {@return the size of the new entry, if its texts take `textBytes`}
    long bytes(long textBytes) {
        long bytes =
                textBytes
                        + 1
                        + ListpackEncoding.integerBytes(msDelta)
                        + ListpackEncoding.integerBytes(storedSeq)
                        + (hasMasterFields() ? 0 : ListpackEncoding.integerBytes(fields));
        return bytes + ListpackElements.backlenBytes(bytes);
    }

    /// Begins to write the new entry to its node, which may have moved, and returns the address for its texts.
    long beginWriting(long ofNode, int at) {
        content = ofNode;
        start = at;
        Memory.putByte(ofNode + at, (byte) flags);
        long to = ListpackEncoding.writeInteger(ofNode + at + 1, msDelta);
        to = ListpackEncoding.writeInteger(to, storedSeq);
        return hasMasterFields() ? to : ListpackEncoding.writeInteger(to, fields);
    }

    /// Ends the new entry after its texts, and returns the size of its node.
    int endWriting(long textsEnd) {
        return (int)
                (ListpackEncoding.writeBacklen(textsEnd, (int) (textsEnd - content - start))
                        - content);
    }

    /// Marks the entry as deleted, which it must not be yet.
    void delete() {
        flags |= DELETED_FLAG;
        Memory.putByte(content + start, (byte) flags);
        StreamNode.countDeleted(content);
    }

    int flags() {
        return flags;
    }

    boolean isDeleted() {
        return (flags & DELETED_FLAG) != 0;
    }

    /// {@return whether XADD can add such an entry}
    boolean isPossible() {
        return fields > 0 && (ms() | seq()) != 0;
    }

    boolean hasMasterFields() {
        return (flags & SAME_FIELDS_FLAG) != 0;
    }

    long ms() {
        return StreamNode.ms(content) + msDelta;
    }

    long seq() {
        return msDelta == 0 ? StreamNode.seq(content) + storedSeq : storedSeq;
    }

    int fields() {
        return fields;
    }

    /// {@return how many fields and values are stored in it}
    int texts() {
        return hasMasterFields() ? fields : 2 * fields;
    }

    // Positions in the node

    int start() {
        return start;
    }

    int firstText() {
        return firstText;
    }

    int end() {
        int at = Pack.skip(content, firstText, texts());
        return at + ListpackElements.backlenBytes(at - start);
    }
}
