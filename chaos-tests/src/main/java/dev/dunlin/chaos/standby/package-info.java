// SPDX-License-Identifier: Apache-2.0
/// `chaos standby`, `standby-lag` and `year`: two clusters, a slow link between them, a follower and an archive.
///
/// Read [SlotLedger] first, which says what a slot must look like; then [Regions], the setup.
/// [StandbySchedule] and [YearSchedule] are the experiments.
@NullMarked
package dev.dunlin.chaos.standby;

import org.jspecify.annotations.NullMarked;
