// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.history;

/// The first line of a history file: what is needed to judge and to repeat the run.
///
/// @param scenario name of the experiment
/// @param environment name of the target
/// @param originEpochMs Unix time of the history's time 0; only for reading logs side by side
/// @param syncsAlways whether nodes write to disk before they acknowledge, so that a restart must lose nothing
/// @param strict whether no acknowledged write may be lost, whatever the fault
public record HistoryHeader(
        long seed,
        String scenario,
        String server,
        String environment,
        long nodeTimeoutMs,
        long originEpochMs,
        boolean syncsAlways,
        boolean strict) {}
