// SPDX-License-Identifier: Apache-2.0
/// Persistence: when the data set is saved, how it gets to disk, and how it is loaded again.
///
/// Read [DumpSaver] first, which saves the data set to the dump file; then [AppendOnlyFile], which manages the append-only file;
/// then [StartUp], which loads one of the two when the node starts.
///
/// `aof` writes and reads the files of the append-only file, `rdb` knows the RDB format, `snapshot` converts the keyspace into
/// that format and back, and `codec` has its checksum and compression. `api` has the interfaces that commands call.
@NullMarked
package dev.dunlin.node.persistence;

import org.jspecify.annotations.NullMarked;
