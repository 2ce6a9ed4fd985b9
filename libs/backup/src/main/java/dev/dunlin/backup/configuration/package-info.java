// SPDX-License-Identifier: Apache-2.0
/// The settings, users and stored function libraries of the servers that are backed up or written to.
///
/// Read first: [ServerConfiguration], [StoredLibraries].
@NullMarked
package dev.dunlin.backup.configuration;

import org.jspecify.annotations.NullMarked;
