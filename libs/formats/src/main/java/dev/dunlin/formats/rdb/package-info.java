// SPDX-License-Identifier: Apache-2.0
/// RDB files and DUMP payloads: reads versions 1 to 12, writes version 10.
///
/// Read [RdbReader] first, which reads records from a source that may block, so it belongs on a thread of its own; then
/// [LoadBatches], which turns these records into batches for the node's loop; then [RdbWriter], which never blocks and is made
/// for the loop: it fills buffers that others write to disk or to a socket.
@NullMarked
package dev.dunlin.formats.rdb;

import org.jspecify.annotations.NullMarked;
