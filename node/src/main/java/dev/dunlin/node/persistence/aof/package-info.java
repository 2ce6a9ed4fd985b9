// SPDX-License-Identifier: Apache-2.0
/// The append-only file of Redis 7: a directory with a manifest, a base, and increments.
///
/// ```
/// appendonlydir/appendonly.aof.manifest       which files count, in which order
///               appendonly.aof.2.base.rdb     the data set at some moment
///               appendonly.aof.3.incr.aof     all writes since
/// ```
///
/// Read [AofLog] first, which is what the node's loop uses; then [AofWriter], whose thread writes and syncs the current
/// increment; then [AofFiles], which changes the directory so that it can be loaded after every step.
///
/// Rules without I/O: [RewriteRules], [SyncSchedule] and [GroupCommit]. [AofFiles] and [AofAppender] use the file
/// system only through a [Disk], so that tests can fill it up, make it fail, and cut its power.
///
/// The manifest and the reader of increments are in `dev.dunlin.formats.aof`.
@NullMarked
package dev.dunlin.node.persistence.aof;

import org.jspecify.annotations.NullMarked;
