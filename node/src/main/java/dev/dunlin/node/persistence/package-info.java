// SPDX-License-Identifier: Apache-2.0
/// Persistence: when the data set is saved, how it gets to disk, and how it is loaded again.
///
/// Read [DumpSaver] first, which saves the data set to the dump file; then [AppendOnlyFile], which manages the append-only file;
/// then [StartUp], which loads one of the two when the node starts.
///
/// `aof` writes the files of the append-only file. `snapshot` converts the keyspace into the RDB format and back. `api` has the
/// interfaces that commands call. The formats themselves are in the module `formats`.
@NullMarked
package dev.dunlin.node.persistence;

import org.jspecify.annotations.NullMarked;
