// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

/// Decides whether the run may tell a follower to give up writes.
///
/// A shard whose nodes are all killed may lose writes that the standby has. So each such fault allows one answer.
///
/// Pure. Thread: any.
final class AnswerRules {
    private int allowed;

    synchronized void shardRestarted() {
        allowed++;
    }

    /// {@return whether a question may be answered, which uses up one fault}
    synchronized boolean takeAnswer() {
        if (allowed == 0) {
            return false;
        }
        allowed--;
        return true;
    }
}
