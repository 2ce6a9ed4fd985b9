// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.secrets.SecretLines;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class AccessRulesTest {
    private static final String TOKEN = "planted-0123456789";
    private static final String BOB = "operator\tbob  " + TOKEN;
    private static final SecretLines FILE = lines("# who may call", "#admins", BOB);

    private static SecretLines lines(String... lines) {
        return new SecretLines("tokens", String.join("\n", lines));
    }

    @Test
    void givenNoToken_whenCalling_thenTheRoleFollowsFromHowItWasStarted() {
        assertThat(AccessRules.defaultRole(false, false, false)).isEqualTo(Role.ADMIN);
        assertThat(AccessRules.defaultRole(false, false, true)).isEqualTo(Role.NONE);
        assertThat(AccessRules.defaultRole(false, true, true)).isEqualTo(Role.ADMIN);
        assertThat(AccessRules.defaultRole(true, true, false)).isEqualTo(Role.NONE);
    }

    @Test
    void givenAlmostTheToken_whenCalling_thenNotEvenTheAnonymousRoleIsGiven() {
        var rules = new AccessRules(() -> Tokens.parse(FILE), "", Role.VIEWER);

        assertThat(rules.caller(null).role()).isEqualTo(Role.VIEWER);
        assertThat(rules.ownToken()).isEmpty();
        assertThat(rules.caller(TOKEN)).isEqualTo(new Caller("bob", Role.OPERATOR));
        assertThat(List.of("", "planted-012345678", TOKEN + "0", "bob"))
                .allMatch(wrong -> rules.caller(wrong).role() == Role.NONE);
    }

    @Test
    void givenAWrongEntry_whenParsed_thenItIsNamedButNotQuoted() {
        for (String line :
                List.of(
                        TOKEN,
                        TOKEN + " eve admin",
                        "none eve x" + TOKEN,
                        "admin eve planted",
                        "admin e\"e x" + TOKEN,
                        "admin eve " + TOKEN)) {
            assertThatThrownBy(() -> Tokens.parse(lines(BOB, line)))
                    .hasMessageStartingWith("entry 2: ")
                    .hasMessageNotContaining("planted");
        }
    }

    @Test
    void givenATokenAloneOrATokenFile_whenAClientReadsIt_thenItSendsTheToken() throws IOException {
        assertThat(Tokens.toSend(lines(TOKEN + "\n"))).isEqualTo(TOKEN);
        assertThat(Tokens.toSend(FILE)).isEqualTo(TOKEN);
        assertThatThrownBy(() -> Tokens.toSend(lines("short"))).hasMessageContaining("16 to 512");
        assertThatThrownBy(() -> Tokens.toSend(lines())).hasMessageContaining("is empty");
    }

    @Test
    void givenOnlyComments_whenParsed_thenTheFileIsRefused() {
        assertThatThrownBy(() -> Tokens.parse(lines("# nobody", "#" + BOB)))
                .hasMessageContaining("only comments");
    }
}
