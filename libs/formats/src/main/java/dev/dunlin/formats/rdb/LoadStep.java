// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import dev.dunlin.formats.memory.Blob;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One step of loading a file: plain data, created on the reading thread and carried out by the loop.
///
/// The arrays are handed over with the step: its receiver owns them.
public sealed interface LoadStep {
    /// The key that a value belongs to.
    ///
    /// @param expireAtMs Unix time in milliseconds, or [RdbRecord.Entry#NEVER]
    /// @param idleSeconds seconds since the last access, or [RdbRecord.Entry#UNKNOWN]
    /// @param frequency access counter 0 to 255, or [RdbRecord.Entry#UNKNOWN]
    @SuppressWarnings("ArrayRecordComponent") // See the interface.
    record Key(int db, byte[] name, long expireAtMs, long idleSeconds, int frequency) {}

    /// {@return the key that the step is about, or null when it is about none}
    default @Nullable Key keyOrNull() {
        return switch (this) {
            case PutString(Key key, byte[] _) -> key;
            case PutJson(Key key, Blob _) -> key;
            case PutPiece piece -> piece.key();
            case PutPacked(Key key, RdbType _, Blob _) -> key;
            case PutElements(Key key, RdbType _, List<Blob> _, boolean _) -> key;
            case PutStream(Key key, StreamPart _, boolean _) -> key;
            case ModuleValue(Key key, String _) -> key;
            case Fact _, Function _, ModuleDataSkipped _, SizeHint _, PutStrings _ -> null;
        };
    }

    /// {@return whether it is the first step about its key}
    default boolean isFirst() {
        return switch (this) {
            case PutElements(Key _, RdbType _, List<Blob> _, boolean first) -> first;
            case PutStream(Key _, StreamPart _, boolean first) -> first;
            case PutPiece piece -> piece.position() == 0;
            case PutString _, PutPacked _, PutJson _, ModuleValue _ -> true;
            case Fact _, Function _, ModuleDataSkipped _, SizeHint _, PutStrings _ -> false;
        };
    }

    /// A fact about the file.
    record Fact(String name, String value) implements LoadStep {}

    /// The source text of a function library.
    @SuppressWarnings("ArrayRecordComponent") // See the interface.
    record Function(byte[] source) implements LoadStep {}

    /// Data of a module outside the keyspace was skipped, so this node does not have it.
    record ModuleDataSkipped(String module) implements LoadStep {}

    /// How many keys a database is about to get.
    record SizeHint(int db, long keys, long keysWithExpiry) implements LoadStep {}

    /// Keys with short strings.
    record PutStrings(StringRun run) implements LoadStep {}

    /// A key with a string.
    @SuppressWarnings("ArrayRecordComponent") // See the interface.
    record PutString(Key key, byte[] value) implements LoadStep {}

    /// A piece of a long string; the pieces come in consecutive steps.
    ///
    /// @param bytes length of the whole string
    record PutPiece(Key key, int bytes, int position, byte[] piece) implements LoadStep {}

    /// A key with a small collection, all in one blob, which passed every check and has no duplicates.
    ///
    /// @param type format of the blob
    record PutPacked(Key key, RdbType type, Blob blob) implements LoadStep {}

    /// A key with a JSON document, whose text was not checked.
    record PutJson(Key key, Blob text) implements LoadStep {}

    /// Elements of a collection; a long one comes in several consecutive steps.
    ///
    /// @param type type of the collection
    /// @param elements as [RdbValue.Collection#addTo] adds them
    /// @param first whether this step creates the key
    record PutElements(Key key, RdbType type, List<Blob> elements, boolean first)
            implements LoadStep {}

    /// A part of a stream; the parts come in consecutive steps.
    ///
    /// @param first whether this step creates the key
    record PutStream(Key key, StreamPart part, boolean first) implements LoadStep {}

    /// A key whose value is valid, but of a module that this node does not support.
    record ModuleValue(Key key, String module) implements LoadStep {}
}
