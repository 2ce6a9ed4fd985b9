// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.journal;

/// What a workflow has migrated so far. This is the part of its [Progress] that lasts through a restart.
///
/// @param keysTotal as in [Progress]
public record Moved(int slots, long keys, long keysTotal) {
    public static final Moved NOTHING = new Moved(0, 0, 0);
}
