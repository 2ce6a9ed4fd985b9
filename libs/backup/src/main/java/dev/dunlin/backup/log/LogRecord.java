// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.log;

import java.util.List;

/// One command of a replication stream, or one transaction without its MULTI and EXEC.
///
/// @param endOffset the offset of the stream after it
public record LogRecord(List<List<byte[]>> commands, boolean transaction, long endOffset) {}
