// SPDX-License-Identifier: Apache-2.0
/// Crashes one node or breaks its disk under load, and compares what it promised with what survived.
///
/// [CrashSchedule] and [DiskSchedule] inject the faults. [ScriptedWrites] is their workload: its clients send a [Script], and
/// [CrashJudge] checks the data after the restart.
@NullMarked
package dev.dunlin.chaos.crash;

import org.jspecify.annotations.NullMarked;
