// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.server;

import java.util.List;

/// Decides where in the commands of one connection it logs in again. Some services close a connection unless it sends a new token
/// before the old one expires.
///
/// Thread: the connection's writer.
final class LoginRules {
    private List<String> tried = List.of();
    private boolean resp3;
    private boolean inTransaction;

    /// The server would refuse AUTH from now on, or the connection no longer has one reply for each command.
    private boolean ended;

    private long repliesAsked;

    void onResp3() {
        resp3 = true;
    }

    /// Takes each command that is sent.
    ///
    /// @param name in upper case
    void onCommand(String name) {
        switch (name) {
            case "MULTI" -> inTransaction = true;
            case "EXEC", "DISCARD" -> inTransaction = false;
            case "PSYNC" -> ended = true;
            case "SUBSCRIBE" -> ended |= !resp3;
            default -> {}
        }
        // RESP3 confirms a subscription with a push.
        if (!resp3 || !name.equals("SUBSCRIBE")) {
            repliesAsked++;
        }
    }

    /// {@return the number of the reply to the last command} The first is 1, and pushes have none.
    long lastReply() {
        return repliesAsked;
    }

    /// {@return whether AUTH may be the next command}
    boolean mayLogIn() {
        return !inTransaction && !ended;
    }

    /// {@return those of the passwords to send now} Each is sent once, because a refusal leaves the earlier login in place.
    List<String> takeNew(List<String> passwords) {
        if (passwords.equals(tried)) {
            return List.of();
        }
        List<String> added = passwords.stream().filter(each -> !tried.contains(each)).toList();
        tried = passwords;
        return added;
    }
}
