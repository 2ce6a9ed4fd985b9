// SPDX-License-Identifier: Apache-2.0
/// Keeps a second cluster equal to the first, and changes which of them is active (ADR 63).
///
/// Read [PairRules] first; then [StandbyFollower], which acts on them; then [Switchover], [Promotion] and [Rejoin].
///
/// ```
/// NONE --follow--> STANDBY --switchover, promote--> ACTIVE
/// NONE --follow--> ACTIVE --switchover, contact with a later generation--> DEMOTED --switchover, rejoin--> STANDBY
/// ```
@NullMarked
package dev.dunlin.backup.standby;

import org.jspecify.annotations.NullMarked;
