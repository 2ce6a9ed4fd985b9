// SPDX-License-Identifier: Apache-2.0
/// Disasters that do not heal, and an operator who does only what `clusterctl check` advises.
///
/// Read first: [DrillSchedule], [Drill], [DrillRules].
@NullMarked
package dev.dunlin.chaos.drill;

import org.jspecify.annotations.NullMarked;
