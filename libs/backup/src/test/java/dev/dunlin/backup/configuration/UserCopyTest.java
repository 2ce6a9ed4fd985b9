// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class UserCopyTest {
    private static final String APPLICATION =
            "id=1 name=cmd=standby|apply cmd=get user=app redir=-1";
    private static final String WAITING = "id=2 name= cmd=changefeed|state user=waiting redir=-1";
    private static final String WORKING = "id=3 name= cmd=standby|apply user=working redir=-1";

    @Test
    void
            givenTwoFollowersAndAnApplication_whenUsersAreCopied_thenOnlyThoseOfTheFollowersAreSpared() {
        assertThat(UserCopy.usersOfFollowers(List.of(APPLICATION, WAITING, WORKING)))
                .accepts("waiting", "working")
                .rejects("app", "unused");
    }

    @Test
    void givenNoWorkingFollower_whenUsersAreCopied_thenAllAreSpared() {
        assertThat(UserCopy.usersOfFollowers(List.of(APPLICATION, WAITING)))
                .accepts("app", "unused");
    }
}
