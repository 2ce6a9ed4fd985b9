// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.staging;

import dev.dunlin.backup.load.replay.Input;
import dev.dunlin.backup.load.replay.Replay;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.base.cluster.SlotSet;
import java.io.IOException;

/// Some slots of an input.
record SlotsOfInput(Input whole, SlotSet slots) implements Input {
    SlotsOfInput {
        slots = slots.intersect(whole.slots());
    }

    @Override
    public String name() {
        return whole.name();
    }

    @Override
    public long bytes() {
        return whole.bytes();
    }

    @Override
    public boolean repeatsKeys() {
        return whole.repeatsKeys();
    }

    @Override
    public void read(Replay replay, Progress.Phase phase) throws IOException {
        whole.read(replay, phase);
    }
}
