// SPDX-License-Identifier: Apache-2.0
/// Which node owns a slot, and under which epoch.
///
/// Read [SlotOwnership] first, then [Epochs] and [SlotCommands].
@NullMarked
package dev.dunlin.clusterbus.engine.slots;

import org.jspecify.annotations.NullMarked;
