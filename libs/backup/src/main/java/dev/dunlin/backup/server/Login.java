// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.formats.rdb.ValueCommands;
import java.util.List;
import java.util.function.Supplier;

/// Whom a connection logs in as.
///
/// @param user empty for `default`
/// @param passwords gives them as they are now, in the order in which to try them
record Login(String user, Supplier<List<String>> passwords) {
    static final Login NONE = new Login("", List::of);

    List<byte[]> command(String password) {
        return ValueCommands.words(
                "AUTH",
                user.isEmpty() ? List.of() : user.getBytes(UTF_8),
                password.getBytes(UTF_8));
    }
}
