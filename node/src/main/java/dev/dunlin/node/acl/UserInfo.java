// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.acl;

import dev.dunlin.base.cluster.RecentDenial;
import dev.dunlin.base.cluster.UserCounters;
import dev.dunlin.node.observe.InfoText;

/// The sections of INFO that name users. Applications often may run INFO, so these are empty unless the caller may also list the users.
///
/// Thread: the node's loop.
public record UserInfo(Users users, User caller) {
    public void writeStats(InfoText text) {
        boolean visible = isVisible();
        text.field(UserCounters.VISIBLE_FIELD, visible);
        int number = 0;
        for (User user : users.all()) {
            if (visible && !user.stats().isEmpty()) {
                text.field(UserCounters.FIELD_PREFIX + number++, user.counters().encode());
            }
        }
    }

    public void writeDenials(InfoText text, long steadyMs) {
        if (isVisible()) {
            int number = 0;
            for (RecentDenial denial : users.recentDenials(steadyMs)) {
                text.field(RecentDenial.FIELD_PREFIX + number++, denial.encode());
            }
        }
    }

    private boolean isVisible() {
        return callerMayRun(UserCounters.PERMISSION);
    }

    /// @param command one without keys, which shows what a section would show
    public boolean callerMayRun(String command) {
        return users.mayRun(caller, command);
    }
}
