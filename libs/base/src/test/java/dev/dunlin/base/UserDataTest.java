// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class UserDataTest {
    private static final String OF_KEY = "the key 'a' b\n'c' had a fault";
    private static final String OF_SERVER =
            "the target's error: ERR unknown command `X`, with args 'k";

    @Test
    void givenKeysWithQuotes_whenHidden_thenNoPartOfThemRemains() {
        assertThat(UserData.withoutKey(OF_KEY)).isEqualTo("the key *redacted* had a fault");
        assertThat(UserData.withoutKey("'SET' (first argument 'a') key 'b'): set 'this'"))
                .isEqualTo("'SET' (first argument *redacted*): set 'this'");
        assertThat(UserData.withoutQuotations(OF_SERVER))
                .isEqualTo("the target's error: ERR unknown command *redacted*");
    }

    @Test
    void givenTheDirectiveIsOff_whenLogged_thenMessagesAreWhole() {
        UserData.hide(false);
        try {
            assertThat(UserData.withoutKey(OF_KEY)).isEqualTo(OF_KEY);
            assertThat(UserData.withoutQuotations(OF_SERVER)).isEqualTo(OF_SERVER);
        } finally {
            UserData.hide(true);
        }
    }
}
