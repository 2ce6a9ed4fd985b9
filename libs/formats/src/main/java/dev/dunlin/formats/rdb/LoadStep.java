// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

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

    /// A fact about the file.
    record Fact(String name, String value) implements LoadStep {}

    /// The source text of a function library.
    @SuppressWarnings("ArrayRecordComponent") // See the interface.
    record Function(byte[] source) implements LoadStep {}

    /// Data of a module outside the keyspace was skipped, so this node does not have it.
    record ModuleDataSkipped(String module) implements LoadStep {}

    /// A value is loaded in a corrected form.
    record Repaired(Repair repair) implements LoadStep {}

    /// How many keys a database is about to get.
    record SizeHint(int db, long keys, long keysWithExpiry) implements LoadStep {}

    /// Keys with short strings.
    record PutStrings(StringRun run) implements LoadStep {}

    /// A slice of a key's value; only a [Repaired] can come between its slices.
    ///
    /// @param first whether this step creates the key
    record Put(Key key, ValueSlice slice, boolean first) implements LoadStep {}

    /// A key whose value is valid, but of a module that this node does not support.
    record ModuleValue(Key key, String module) implements LoadStep {}
}
