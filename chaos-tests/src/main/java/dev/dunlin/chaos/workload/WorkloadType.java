// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.workload;

import java.util.function.Consumer;

/// What the clients of one workload do.
///
/// @param stepsPerKey after this many steps the clients of a slot continue with a new key
/// @param step one operation, or a few that belong together
/// @param read reads all data of a key
public record WorkloadType(
        String name,
        String description,
        int stepsPerKey,
        Consumer<Session> step,
        Consumer<Session> read) {}
