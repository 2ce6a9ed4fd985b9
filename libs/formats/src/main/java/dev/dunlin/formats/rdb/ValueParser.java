// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import dev.dunlin.formats.sketch.SketchType;
import java.io.IOException;

/// Starts to read a value of any type: checks what can be checked at once, and leaves the rest to the cursor.
final class ValueParser {
    private final RdbDecoder decoder;

    ValueParser(RdbDecoder decoder) {
        this.decoder = decoder;
    }

    /// {@return the next value, which is of this type}
    RdbValue parse(RdbType type) throws IOException {
        return switch (type) {
            case STRING -> new RdbValue.StringBytes(decoder.readString());
            case HASH -> new RdbValue.HashPairs(type, strings(2), null);
            case HASH_ZIPMAP -> packedHash(type, ZipmapElements.of(decoder.readBlob(), decoder));
            case HASH_ZIPLIST -> packedHash(type, ZiplistElements.of(decoder.readBlob(), decoder));
            case HASH_LISTPACK ->
                    packedHash(type, ListpackElements.of(decoder.readBlob(), decoder));
            case LIST -> new RdbValue.ListElements(type, strings(1));
            case LIST_ZIPLIST ->
                    new RdbValue.ListElements(
                            type, ZiplistElements.of(decoder.readBlob(), decoder));
            case LIST_QUICKLIST ->
                    new RdbValue.ListElements(
                            type,
                            new QuicklistElements(
                                    decoder, decoder.readCount("list nodes", 1), false));
            case LIST_QUICKLIST_2 ->
                    new RdbValue.ListElements(
                            type,
                            new QuicklistElements(
                                    decoder, decoder.readCount("list nodes", 2), true));
            case SET -> new RdbValue.SetMembers(type, strings(1));
            case SET_INTSET ->
                    new RdbValue.SetMembers(type, IntsetElements.of(decoder.readBlob(), decoder));
            case SET_LISTPACK ->
                    new RdbValue.SetMembers(type, ListpackElements.of(decoder.readBlob(), decoder));
            case SORTED_SET ->
                    new RdbValue.ScoredMembers(
                            type,
                            new StringElements(decoder, decoder.readCount("members", 2)),
                            decoder);
            case SORTED_SET_2 ->
                    new RdbValue.ScoredMembers(
                            type,
                            new StringElements(decoder, decoder.readCount("members", 9)),
                            decoder);
            case SORTED_SET_ZIPLIST ->
                    new RdbValue.ScoredMembers(
                            type, pairs(ZiplistElements.of(decoder.readBlob(), decoder)), decoder);
            case SORTED_SET_LISTPACK ->
                    new RdbValue.ScoredMembers(
                            type, pairs(ListpackElements.of(decoder.readBlob(), decoder)), decoder);
            case HASH_METADATA,
                    HASH_METADATA_PRE_GA,
                    HASH_LISTPACK_TIMED,
                    HASH_LISTPACK_TIMED_PRE_GA,
                    HASH_TIMED_VALKEY ->
                    new RdbValue.TimedHashPairs(type, decoder);
            case STREAM, STREAM_2, STREAM_3, STREAM_4, STREAM_5 ->
                    new RdbValue.StreamParts(new StreamReader(decoder, type));
            case MODULE -> module();
            case ARRAY -> new ArrayElements(decoder);
        };
    }

    /// {@return whether the value is known to be a collection without elements, which no key can have}
    static boolean isEmpty(RdbValue value) {
        return switch (value) {
            case RdbValue.HashPairs hash -> hash.count() == 0;
            case RdbValue.TimedHashPairs hash -> hash.count() == 0;
            case RdbValue.ListElements list -> list.isKnownEmpty();
            case RdbValue.SetMembers set -> set.count() == 0;
            case ArrayElements array -> array.count() == 0;
            case RdbValue.ScoredMembers sortedSet -> sortedSet.count() == 0;
            case RdbValue.StringBytes _,
                    LongString _,
                    RdbValue.Sketch _,
                    RdbValue.Json _,
                    VectorElements _,
                    RdbValue.StreamParts _,
                    RdbValue.Opaque _ ->
                    false;
        };
    }

    /// {@return the strings that come next: a count, and `group` strings for each item counted}
    private StringElements strings(int group) throws IOException {
        return new StringElements(decoder, group * decoder.readCount("elements", group));
    }

    private RdbValue packedHash(RdbType type, PackedElements elements) throws IOException {
        PackedElements pairs = pairs(elements);
        boolean checked = DuplicateFields.isWorthLooking(pairs, pairs.count());
        if (checked && DuplicateFields.any(pairs, 2)) {
            throw decoder.corrupt("a hash with a field twice");
        }
        boolean adoptable = checked && pairs.isStorable();
        return new RdbValue.HashPairs(type, pairs, adoptable ? pairs.blob() : null);
    }

    private PackedElements pairs(PackedElements elements) throws RdbFormatException {
        if (elements.count() % 2 != 0) {
            throw decoder.corrupt("an odd number of elements where pairs are expected");
        }
        return elements;
    }

    private RdbValue module() throws IOException {
        long offset = decoder.input().offset();
        long id = decoder.readNumber();
        if (id == VectorSetFormat.MODULE_ID) {
            return new VectorElements(decoder, offset);
        }
        if (JsonRecord.hasId(id)) {
            return JsonRecord.read(decoder, id);
        }
        SketchType sketch = SketchType.ofModuleId(id);
        if (sketch != null) {
            return new RdbValue.Sketch(SketchRecord.read(decoder, sketch));
        }
        ModuleData.skipValue(decoder);
        return new RdbValue.Opaque(ModuleData.name(id));
    }
}
