// SPDX-License-Identifier: Apache-2.0
/// What commands may ask of persistence. Commands depend on these interfaces and not on the classes that write files.
///
/// [Persistence] is the dump file, and [AppendOnly] is the append-only file. [PersistenceInfo] writes their section of INFO.
@NullMarked
package dev.dunlin.node.persistence.api;

import org.jspecify.annotations.NullMarked;
