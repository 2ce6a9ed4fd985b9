// SPDX-License-Identifier: Apache-2.0
/// The cluster that a load writes to: its connections, its held slots and the expiry of its keys.
///
/// Read first: [Target], [Pipelines], [RestoreHold], [DeferredExpiry].
@NullMarked
package dev.dunlin.backup.load.write;

import org.jspecify.annotations.NullMarked;
