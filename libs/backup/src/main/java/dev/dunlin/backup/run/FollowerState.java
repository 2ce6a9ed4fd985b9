// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.run;

import dev.dunlin.base.service.Problem;
import dev.dunlin.base.service.ServiceReport.State;
import java.util.List;

/// The state of a follower at one time.
///
/// @param detail what it does or waits for, or why it does not work
/// @param problems the lasting ones; the cause of a stall comes first
/// @param untilMs the Unix time up to which its copy had all writes when it last worked; 0 if it never has
/// @param errors how many it has had since its start, including those that have passed
/// @param live false if it has neither worked nor failed for longer than any timeout
public record FollowerState(
        State state,
        String detail,
        List<Problem> problems,
        long untilMs,
        long errors,
        boolean live) {
    public boolean isReady() {
        return state == State.WORKING || state == State.PREPARING || state == State.WAITING;
    }
}
