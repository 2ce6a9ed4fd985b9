// SPDX-License-Identifier: Apache-2.0
/// The node's copy of the cluster's stored configuration (ADR 38).
///
/// Read [ConfigurationStore] first, which keeps the file and applies new versions; then [StoredSettings] and [StoredLibraries].
@NullMarked
package dev.dunlin.node.stored;

import org.jspecify.annotations.NullMarked;
