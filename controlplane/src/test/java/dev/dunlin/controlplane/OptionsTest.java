// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.testkit.Words;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OptionsTest {
    @Test
    void givenOnlyADirectory_whenParsed_thenItListensOnLoopback() {
        var options = parse("--data-dir", "/tmp/x");

        assertThat(options.listen().getHostString()).isEqualTo("127.0.0.1");
        assertThat(options.listen().getPort()).isEqualTo(7000);
        assertThat(options.seeds()).isEmpty();
    }

    @Test
    void givenSeeds_whenParsed_thenAllAreThere() {
        var options = parse("--data-dir", "/x", "--seeds", "a:1,[::1]:2");

        assertThat(options.seeds()).hasSize(2);
        assertThat(options.seeds().get(1).host()).isEqualTo("::1");
    }

    @Test
    void givenARepeatedOption_whenParsed_thenTheLastValueWins() {
        var options = parse("--data-dir", "x", "--listen", "127.0.0.1:1", "--listen=127.0.0.1:2");

        assertThat(options.listen().getPort()).isEqualTo(2);
    }

    @Test
    void givenUnusualValues_whenParsed_thenTheyAreTakenAsTheyAre() {
        for (String user :
                List.of("", "-x", "--seeds", "@pom.xml", "${sys:user.name}", "\"a=b\"")) {
            assertThat(parse("--user", user, "--data-dir", "x").login().user()).isEqualTo(user);
        }
    }

    @Test
    void givenTheHelp_whenPrinted_thenItShowsOptionsWithTheirValues() {
        assertThat(Flags.usage())
                .startsWith("usage: controlplane --data-dir DIR")
                .contains("--seeds HOST:PORT,...", "$DUNLIN_PASSWORD");
    }

    @Test
    void givenMistakes_whenParsed_thenTheOptionIsNamed() {
        assertThatThrownBy(() -> parse()).hasMessageContaining("--data-dir is missing");
        assertThatThrownBy(() -> parse("--data-dir")).hasMessageContaining("needs a value");
        assertThatThrownBy(() -> parse("--wat", "1")).hasMessageContaining("--wat");
        assertThatThrownBy(() -> parse("--data-dir", "x", "--listen", "7000"))
                .hasMessageContaining("--listen");
        assertThatThrownBy(() -> parse("--data-dir", "x", "--seeds", "a,b"))
                .hasMessageContaining("--seeds");
    }

    @Test
    void givenAWantedCluster_whenParsed_thenSeedsAreItsShards() {
        var options =
                parse(
                        Words.of(
                                "--data-dir /x --seeds a:1,b:1,c:1,d:1,e:1,f:1 --ensure-shards 3 --ensure-replicas 1 --kubernetes orders"));

        assertThat(requireNonNull(options.layout()).shards().get(1))
                .containsExactly(new HostPort("c", 1), new HostPort("d", 1));
        assertThat(options.kubernetes()).isEqualTo("orders");
    }

    @Test
    void givenAWantedClusterThatDoesNotFit_whenParsed_thenItSaysWhy() {
        assertThatThrownBy(() -> parse("--data-dir", "x", "--ensure-shards", "3"))
                .hasMessageContaining("go together");
        assertThatThrownBy(() -> keep("a:1,b:1", "3", "0"))
                .hasMessageContaining("are 3 nodes, but --seeds names 2");
        assertThatThrownBy(() -> keep("a:1,b:1", "2", "0")).hasMessageContaining("at least 3");
        assertThatThrownBy(() -> keep("a:1,a:1,b:1", "3", "0")).hasMessageContaining("twice");
        assertThatThrownBy(() -> keep("a:1", "many", "0")).hasMessageContaining("--ensure-shards");
    }

    @Test
    void givenHalfOfALock_whenParsed_thenItIsRefused() {
        Map.of(
                        "--tls-cert c",
                        "--tls-key",
                        "--tls-client-ca c",
                        "needs --tls-cert",
                        "--node-tls-key k",
                        "--node-tls-cert",
                        "--node-tls-cert c --node-tls-key k",
                        "needs --node-tls-ca",
                        "--anonymous-role root",
                        "viewer, operator or admin",
                        "--token t",
                        "unknown option",
                        "--log-format xml",
                        "text or json",
                        "--http-listen 80",
                        "--http-listen wants")
                .forEach((line, error) ->
                        assertThatThrownBy(() -> parse(("--data-dir x " + line).split(" ", -1)))
                                .hasMessageContaining(error));
    }

    @Test
    void givenAPasswordInTheEnvironment_whenParsed_thenItIsUsedAndNeverPrinted()
            throws IOException {
        var options =
                Options.parse(
                        Map.of("DUNLIN_USER", "ops", "DUNLIN_PASSWORD", "planted"),
                        "--data-dir",
                        "x");

        assertThat(options.login().passwords().all()).containsExactly("planted");
        assertThat(options + " " + options.login().passwords())
                .contains("ops")
                .doesNotContain("planted");
    }

    private static Options parse(String... args) {
        return Options.parse(Map.of(), args);
    }

    private static void keep(String seeds, String shards, String replicas) {
        parse(
                Words.of(
                        "--data-dir x --seeds {} --ensure-shards {} --ensure-replicas {}",
                        seeds,
                        shards,
                        replicas));
    }
}
