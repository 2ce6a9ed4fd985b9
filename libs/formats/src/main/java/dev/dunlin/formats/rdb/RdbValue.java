// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import dev.dunlin.formats.memory.Blob;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The value of a key.
///
/// Collections are cursors: an element is read when it is asked for, so a collection of any size takes no more memory than one
/// element. A cursor is valid until its reader moves to the next record, and so reads and checks the remaining elements. A long
/// element ([Blob#isNative]) is valid only until its cursor moves on.
///
/// Duplicate elements are not detected here, because the code that stores them finds duplicates at no extra cost. The exceptions
/// are packed collections ([Collection#blob]), which may be stored as a whole.
public sealed interface RdbValue
        permits LongString,
                RdbValue.Collection,
                RdbValue.StringBytes,
                RdbValue.StreamParts,
                RdbValue.Sketch,
                RdbValue.Json,
                RdbValue.Opaque {
    /// {@return what the value is, and how it is laid out in the file}
    RdbType type();

    /// Skips the rest of the value.
    void drain() throws IOException;

    /// A value that has elements.
    sealed interface Collection extends RdbValue
            permits HashPairs,
                    TimedHashPairs,
                    ListElements,
                    SetMembers,
                    ScoredMembers,
                    VectorElements,
                    ArrayElements {
        /// Moves to the next element. Returns false after the last one.
        boolean next() throws IOException;

        /// Adds the next element to a run, and passes it: field and value of a hash, member and score (the bits of IEEE 754) of a
        /// sorted set, or else the element alone. There is no current element afterwards.
        ///
        /// @return false after the last element
        boolean addNext(ElementRun run) throws IOException;

        @Override
        default void drain() throws IOException {
            while (next()) {
                // Reading an element also checks it.
            }
        }

        /// {@return the whole collection as one blob on the Java heap that passed every check and has no duplicates; null when the
        /// file does not contain it exactly as a node would encode it} Only valid before the first element is read.
        default @Nullable Blob blob() {
            return null;
        }
    }

    /// A string.
    // The array is handed over: the sender keeps no reference.
    @SuppressWarnings("ArrayRecordComponent")
    record StringBytes(byte[] bytes) implements RdbValue {
        @Override
        public RdbType type() {
            return RdbType.STRING;
        }

        @Override
        public void drain() {}
    }

    /// The fields of a hash with their values.
    final class HashPairs implements Collection {
        private final RdbType type;
        private final Elements elements;
        private final @Nullable Blob listpack;
        private Blob field = Blob.EMPTY;

        HashPairs(RdbType type, Elements elements, @Nullable Blob listpack) {
            this.type = type;
            this.elements = elements;
            this.listpack = listpack;
        }

        @Override
        public RdbType type() {
            return type;
        }

        /// {@return how many pairs there are altogether}
        public long count() {
            return elements.count() / 2;
        }

        /// Moves to the next pair. Returns false after the last one.
        @Override
        public boolean next() throws IOException {
            if (!elements.next()) {
                return false;
            }
            field = elements.element();
            return elements.next();
        }

        /// {@return the field of the current pair}
        public Blob field() {
            return field;
        }

        /// {@return the value of the current pair}
        public Blob value() {
            return elements.element();
        }

        @Override
        public boolean addNext(ElementRun run) throws IOException {
            if (!elements.addNext(run)) {
                return false;
            }
            return elements.addNext(run);
        }

        /// {@return all pairs as one listpack that passed every check and has no duplicate fields; null when the file contains
        /// them in another form, or when the listpack is too long to check for duplicates}
        @Override
        public @Nullable Blob blob() {
            return listpack;
        }

        @Override
        public void drain() throws IOException {
            elements.drain();
        }
    }

    /// The fields of a hash with their values and expiry times, in any of the four forms that Redis 7.4 and its
    /// release candidates write, or that of Valkey 9.
    ///
    /// ```
    /// table            i64 first time | count | time - first time + 1, 0 for none | field | value | time ...
    /// older table      count | time, 0 for none | field | value | time ...
    /// listpack         i64 first time | listpack of field, value, time, 0 for none
    /// older listpack   the listpack alone
    /// Valkey           count | field | value | i64 time, -1 for none ...
    /// ```
    final class TimedHashPairs implements Collection {
        private final RdbType type;
        private final RdbDecoder decoder;

        /// The expiry times in the file are relative to this one, for which they contain 1.
        private final long firstMs;

        /// Null for a table.
        private final @Nullable PackedElements packed;

        private final long count;
        private long left;
        private Blob field = Blob.EMPTY;
        private Blob value = Blob.EMPTY;
        private long timeMs;

        TimedHashPairs(RdbType type, RdbDecoder decoder) throws IOException {
            this.type = type;
            this.decoder = decoder;
            boolean stated = type == RdbType.HASH_METADATA || type == RdbType.HASH_LISTPACK_TIMED;
            long first = stated ? decoder.input().readLong() : 1;
            if (first < 0) {
                throw decoder.corrupt("a field that expired before 1970");
            }
            if (type == RdbType.HASH_METADATA
                    || type == RdbType.HASH_METADATA_PRE_GA
                    || type == RdbType.HASH_TIMED_VALKEY) {
                this.firstMs = first;
                this.packed = null;
                this.count = decoder.readCount("fields", 3);
            } else {
                // Times in a listpack are absolute, and the first time is
                // only additional information.
                this.firstMs = 1;
                this.packed = ListpackElements.of(decoder.readBlob(), decoder);
                if (packed.count() % 3 != 0) {
                    throw decoder.corrupt("elements where fields, values and TTLs are expected");
                }
                this.count = packed.count() / 3;
                if (DuplicateFields.isWorthLooking(packed, count)
                        && DuplicateFields.any(packed, 3)) {
                    throw decoder.corrupt("a hash with a field twice");
                }
            }
            this.left = count;
        }

        @Override
        public RdbType type() {
            return type;
        }

        public long count() {
            return count;
        }

        @Override
        public boolean next() throws IOException {
            if (left == 0) {
                return false;
            }
            left--;
            if (type == RdbType.HASH_TIMED_VALKEY) {
                field = decoder.readBlob();
                value = decoder.readBlob();
                long time = decoder.input().readLong();
                setTime(time == -1 ? 0 : time == 0 ? 1 : time);
            } else if (packed == null) {
                setTime(decoder.readNumber());
                field = decoder.readBlob();
                value = decoder.readBlob();
            } else {
                packed.next();
                field = packed.element();
                packed.next();
                value = packed.element();
                packed.next();
                setTime(packed.isInteger() ? packed.integer() : -1);
            }
            return true;
        }

        private void setTime(long after) throws RdbFormatException {
            if (after < 0 || after - 1 > Long.MAX_VALUE - firstMs) {
                throw decoder.corrupt("a field with an invalid expiry time");
            }
            timeMs =
                    after == 0
                            ? 0
                            : Math.clamp(firstMs + after - 1, 1, FieldTtlTrailer.TIME_MAX_MS);
        }

        /// {@return the field of the current pair}
        public Blob field() {
            return field;
        }

        /// {@return the value of the current pair}
        public Blob value() {
            return value;
        }

        /// {@return when the field expires, Unix time in milliseconds, or 0}
        public long timeMs() {
            return timeMs;
        }

        /// Adds field, value and expiry time.
        @Override
        public boolean addNext(ElementRun run) throws IOException {
            if (!next()) {
                return false;
            }
            run.add(field);
            run.add(value);
            run.addNumber(timeMs);
            return true;
        }
    }

    /// The elements of a list, first to last. There may be none, if the file comes from an unusual writer.
    final class ListElements implements Collection {
        private final RdbType type;
        private final Elements elements;

        ListElements(RdbType type, Elements elements) {
            this.type = type;
            this.elements = elements;
        }

        @Override
        public RdbType type() {
            return type;
        }

        boolean isKnownEmpty() {
            return elements.count() == 0;
        }

        /// Takes the next elements as one listpack, if the file has them in a node that can be stored as it is.
        ///
        /// @return null if the next element must be read with [#next]
        @Nullable Blob nextListpack(int bytesMax) throws IOException {
            return elements instanceof QuicklistElements nodes
                    ? nodes.nextListpack(bytesMax)
                    : null;
        }

        /// {@return whether it is known that no element follows}
        boolean isAtEnd() {
            return elements instanceof QuicklistElements nodes && nodes.isAtEnd();
        }

        /// {@return whether [#nextListpack] is worth a try}
        boolean isBetweenNodes() {
            return elements instanceof QuicklistElements nodes && nodes.isBetweenNodes();
        }

        @Override
        public boolean next() throws IOException {
            return elements.next();
        }

        @Override
        public boolean addNext(ElementRun run) throws IOException {
            return elements.addNext(run);
        }

        /// {@return the current element}
        public Blob element() {
            return elements.element();
        }

        @Override
        public void drain() throws IOException {
            elements.drain();
        }
    }

    /// The members of a set.
    final class SetMembers implements Collection {
        private final RdbType type;
        private final Elements elements;

        SetMembers(RdbType type, Elements elements) {
            this.type = type;
            this.elements = elements;
        }

        @Override
        public RdbType type() {
            return type;
        }

        /// {@return how many members there are altogether}
        public long count() {
            return elements.count();
        }

        @Override
        public boolean next() throws IOException {
            return elements.next();
        }

        @Override
        public boolean addNext(ElementRun run) throws IOException {
            return elements.addNext(run);
        }

        /// {@return the current member}
        public Blob member() {
            return elements.element();
        }

        /// {@return an intset or a listpack, as [#type] says}
        @Override
        public @Nullable Blob blob() {
            if (!(elements instanceof PackedElements packed) || !packed.isStorable()) {
                return null;
            }
            if (type == RdbType.SET_INTSET) {
                return packed.blob();
            }
            // A set that begins with integers is an intset at first, which reorders them.
            int start = packed.cursor;
            boolean beginsWithText = packed.next() && !packed.isInteger();
            packed.cursor = start;
            return beginsWithText && DuplicateFields.surelyNone(packed, 1) ? packed.blob() : null;
        }

        @Override
        public void drain() throws IOException {
            elements.drain();
        }
    }

    /// The members of a sorted set with their scores, in the order of the file, which may be any.
    final class ScoredMembers implements Collection {
        private final RdbType type;
        private final Elements elements;
        private final RdbDecoder decoder;
        private Blob member = Blob.EMPTY;
        private double score;

        ScoredMembers(RdbType type, Elements elements, RdbDecoder decoder) {
            this.type = type;
            this.elements = elements;
            this.decoder = decoder;
        }

        @Override
        public RdbType type() {
            return type;
        }

        /// {@return how many members there are altogether}
        public long count() {
            return isPacked() ? elements.count() / 2 : elements.count();
        }

        @Override
        public boolean addNext(ElementRun run) throws IOException {
            if (!elements.addNext(run)) {
                return false;
            }
            run.addNumber(Double.doubleToRawLongBits(readScore()));
            return true;
        }

        @Override
        public boolean next() throws IOException {
            if (!elements.next()) {
                return false;
            }
            member = elements.element();
            score = readScore();

            return true;
        }

        /// {@return the current member}
        public Blob member() {
            return member;
        }

        /// {@return the score of the current member, never NaN}
        public double score() {
            return score;
        }

        /// {@return a listpack that is in order}
        @Override
        public @Nullable Blob blob() {
            return elements instanceof ListpackElements packed
                            && packed.isStorable()
                            && DuplicateFields.surelyNone(packed, 2)
                            && PackedScoreCheck.passes(packed, decoder)
                    ? packed.blob()
                    : null;
        }

        private boolean isPacked() {
            return type == RdbType.SORTED_SET_LISTPACK || type == RdbType.SORTED_SET_ZIPLIST;
        }

        private double readScore() throws IOException {
            double read;
            if (isPacked()) {
                elements.next();
                read = decoder.parseScore(elements.element());
            } else {
                read =
                        type == RdbType.SORTED_SET_2
                                ? decoder.readDouble()
                                : decoder.readTextDouble();
            }
            if (Double.isNaN(read)) {
                throw decoder.corrupt("a score that is not a number");
            }
            return read;
        }
    }

    /// A stream, piece by piece.
    final class StreamParts implements RdbValue {
        private final StreamReader reader;

        StreamParts(StreamReader reader) {
            this.reader = reader;
        }

        @Override
        public RdbType type() {
            return reader.type();
        }

        /// {@return whether the bytes so far had an empty node or a negative lag, which Redis 8.10 does not load}
        public boolean isRefusedByRedis() {
            return reader.isRefusedByRedis();
        }

        /// {@return the next part, which was checked, or null after the last}
        public @Nullable StreamPart next() throws IOException {
            return reader.next();
        }

        @Override
        public void drain() throws IOException {
            while (next() != null) {
                // Reading an element also checks it.
            }
        }
    }

    /// A value of a [dev.dunlin.formats.sketch.SketchType], as an entry keeps it; it was checked.
    record Sketch(Blob bytes) implements RdbValue {
        @Override
        public RdbType type() {
            return RdbType.MODULE;
        }

        @Override
        public void drain() {}
    }

    /// A JSON document. Its text was not checked, because the code that stores it parses it anyway.
    record Json(Blob text) implements RdbValue {
        @Override
        public RdbType type() {
            return RdbType.MODULE;
        }

        @Override
        public void drain() {}
    }

    /// A value of a module. It was checked and skipped, because this node cannot store it.
    ///
    /// @param module the name of its type
    record Opaque(String module) implements RdbValue {
        @Override
        public RdbType type() {
            return RdbType.MODULE;
        }

        @Override
        public void drain() {}
    }
}
