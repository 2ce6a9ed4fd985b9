// SPDX-License-Identifier: Apache-2.0
/// The files of an append-only file: its manifest, and the commands in its increments.
///
/// Read [AofManifest] first, the list of files; then [ManifestText], its text; then [AofReader], which reads commands from a file.
/// The node has the code that writes increments.
@NullMarked
package dev.dunlin.formats.aof;

import org.jspecify.annotations.NullMarked;
