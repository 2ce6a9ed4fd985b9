// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import java.util.ArrayList;
import java.util.List;

/// The parts that hold something back, such as commands or replies. Run this after a change that they may be waiting for.
///
/// Thread: filled while the node is created, then owned by its loop.
final class Retries implements Runnable {
    private final List<Runnable> parts = new ArrayList<>();

    /// Parts are retried in the order in which they were added.
    void add(Runnable retry) {
        parts.add(retry);
    }

    @Override
    public void run() {
        for (int i = 0; i < parts.size(); i++) {
            parts.get(i).run();
        }
    }
}
