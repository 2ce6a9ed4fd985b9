// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.workload;

import dev.dunlin.chaos.checker.Resends;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/// What the clients of one workload do.
///
/// @param stepsPerKey after this many steps the clients of a slot continue with a new key
/// @param step one operation, or a few that belong together
/// @param read reads all data of a key
/// @param worker the step of a client that waits for what `step` adds; it gets the number of its worker, 0 or 1
public record WorkloadType(
        String name,
        String description,
        int stepsPerKey,
        Consumer<Session> step,
        Consumer<Session> read,
        @Nullable ObjIntConsumer<Session> worker) {
    /// {@return whether redis-server without modules, and earlier releases of Dunlin, can run it}
    public boolean runsOnAnyServer() {
        return !name.equals(JsonWorkload.NAME) && !name.equals(Resends.WITH_IDS);
    }

    /// A workload whose clients all take the same step.
    WorkloadType(
            String name,
            String description,
            int stepsPerKey,
            Consumer<Session> step,
            Consumer<Session> read) {
        this(name, description, stepsPerKey, step, read, null);
    }
}
