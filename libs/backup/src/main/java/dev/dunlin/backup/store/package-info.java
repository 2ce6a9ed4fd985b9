// SPDX-License-Identifier: Apache-2.0
/// Where backups are kept: a directory, or a bucket of an S3-compatible store.
///
/// Read first: [Store], [DirectoryStore], [S3Store].
@NullMarked
package dev.dunlin.backup.store;

import org.jspecify.annotations.NullMarked;
