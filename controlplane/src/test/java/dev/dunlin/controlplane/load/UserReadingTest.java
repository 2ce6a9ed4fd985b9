// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.UserCounters;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class UserReadingTest {
    private static UserReading at(int second, UserCounters... users) {
        var info = new HashMap<>(Map.of(UserCounters.VISIBLE_FIELD, "1"));
        for (UserCounters user : users) {
            info.put(UserCounters.FIELD_PREFIX + info.size(), user.encode());
        }
        return UserReading.of(info, second * 1_000_000_000L);
    }

    private static UserCounters user(String name, long commands, long microseconds) {
        return new UserCounters(name, commands, microseconds, 0, 0, 0);
    }

    @Test
    void givenUsersThatComeGoAndAreReset_whenMeasured_thenEachHasWhatItUsedMeanwhile() {
        UserReading before =
                at(
                        1,
                        user("busy", 10, 0),
                        user("idle", 5, 5),
                        user("gone", 5, 5),
                        user("reset", 2, 9));
        UserReading after =
                at(
                        3,
                        user("busy", 30, 1_000_000),
                        user("idle", 5, 5),
                        user("new", 4, 0),
                        user("reset", 6, 0));

        assertThat(after.since(before).active())
                .containsExactlyInAnyOrder(
                        new UserUsage("busy", 10, 0.5, 0, 0, 0),
                        new UserUsage("new", 2, 0, 0, 0, 0),
                        new UserUsage("reset", 3, 0, 0, 0, 0));
    }

    @Test
    void givenNoFirstReading_whenMeasured_thenTheTotalsAreNotTakenForRates() {
        ShardUsage.Users users = at(2, user("busy", 10, 10)).since(UserReading.of(Map.of(), 0));

        assertThat(users.active()).isEmpty();
        assertThat(users.unavailable()).contains("1.3.0");
    }
}
