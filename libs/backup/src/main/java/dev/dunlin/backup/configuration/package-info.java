// SPDX-License-Identifier: Apache-2.0
/// The settings, users and stored function libraries of the servers that are backed up or written to.
///
/// Read first: [ServerConfiguration], [LibraryRestorer].
@NullMarked
package dev.dunlin.backup.configuration;

import org.jspecify.annotations.NullMarked;
