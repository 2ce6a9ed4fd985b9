// SPDX-License-Identifier: Apache-2.0
/// The node's copy of the cluster's stored configuration (ADR 38).
///
/// Read [ConfigurationStore] first, which keeps the file and applies new versions; then [SyncRules], which decides when to fetch one from
/// another node, and [StoredLibraries].
@NullMarked
package dev.dunlin.node.stored;

import org.jspecify.annotations.NullMarked;
