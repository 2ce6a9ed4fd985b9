// SPDX-License-Identifier: Apache-2.0
/// Imports from a running server, and follows its writes until the switch, by replication or by tracking.
///
/// Read first: [LiveImport], [ScanFollow], [ShardFollower].
@NullMarked
package dev.dunlin.backup.load.live;

import org.jspecify.annotations.NullMarked;
