// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.formats.rdb.ValueCommands;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A connection whose password changes, and one that asks for announcements.
class LinkTest {
    private List<String> passwords = List.of("first");
    private volatile String version = "8.8.0";

    @AutoClose final FakeServer server = new FakeServer(null, this::reply);
    @AutoClose final Link link = new Link(server.address(), null, "", Duration.ofMinutes(1));

    LinkTest() throws IOException {
        link.logIn(new Login("", () -> passwords));
    }

    private String reply(List<String> command) {
        return switch (command.getFirst()) {
            case "AUTH" -> command.contains("wrong") ? "-WRONGPASS\r\n" : "+OK\r\n";
            case "INFO" -> "+redis_version:" + version + "\r\n";
            case "HELLO" -> "%1\r\n+proto\r\n:3\r\n";
            case "SUBSCRIBE" -> ">3\r\n+subscribe\r\n+channel\r\n:1\r\n";
            case "FLUSHALL" -> "+OK\r\n>2\r\n+invalidate\r\n_\r\n";
            default -> "+" + command.getLast() + "\r\n";
        };
    }

    private List<String> sent() {
        return server.commands().stream().map(command -> String.join(" ", command)).toList();
    }

    @Test
    void givenUnreadReplies_whenThePasswordsChange_thenEachCommandStillGetsItsOwnReply()
            throws IOException {
        link.send(ValueCommands.words("ECHO", "a"));
        link.flush();

        passwords = List.of("first", "wrong", "second");

        assertThat(link.attempt("ECHO", "b")).isEqualTo("a");
        assertThat(link.attempt("ECHO", "c")).isEqualTo("b");
        assertThat(link.reply()).isEqualTo("c");
        assertThat(sent())
                .containsExactly(
                        "AUTH first", "ECHO a", "AUTH wrong", "AUTH second", "ECHO b", "ECHO c");
    }

    @Test
    void givenATransaction_whenThePasswordChanges_thenTheLoginWaitsForItsEnd() throws IOException {
        link.call("MULTI");

        passwords = List.of("second");
        link.call("EXEC");
        link.call("PING");

        assertThat(sent()).containsExactly("AUTH first", "MULTI", "EXEC", "AUTH second", "PING");
    }

    @Test
    void givenAReplica_whenThePasswordChanges_thenNoReplyGetsIntoTheStream() throws IOException {
        link.call("PSYNC", "?", -1);

        passwords = List.of("second");
        link.call("REPLCONF", "ACK", 1);

        assertThat(sent()).doesNotContain("AUTH second");
    }

    @Test
    void givenASubscriberInResp3_whenAPushComesBeforeTheLoginsReply_thenItIsNotHidden()
            throws IOException {
        TrackingLink.subscribe(link);
        link.call("FLUSHALL");

        passwords = List.of("second");

        assertThat(link.attempt("PING")).isEqualTo(List.of("invalidate", ""));
        assertThat(link.reply()).isEqualTo("PING");
        assertThat(sent()).endsWith("AUTH second", "PING");
    }

    @ParameterizedTest
    @ValueSource(strings = {"5.0.14", "6.0.0", "6.0.5", "6.0.6"})
    void givenARedisThatMissesChanges_whenTracked_thenItIsRefused(String old) {
        version = old;

        assertThatThrownBy(() -> TrackingLink.subscribe(link))
                .isInstanceOf(BackupException.class)
                .hasMessageContaining("older than Redis 6.0.7");
    }

    @ParameterizedTest
    @ValueSource(strings = {"6.0.7", "6.0.14", "6.2.6", "10.0.0", ""})
    void givenALaterOrHiddenVersion_whenTracked_thenTrackingBegins(String later)
            throws IOException {
        version = later;

        TrackingLink.subscribe(link);

        assertThat(sent()).endsWith("CLIENT TRACKING ON BCAST");
    }
}
