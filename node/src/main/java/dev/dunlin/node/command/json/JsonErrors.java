// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.json;

import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.value.json.JsonKind;
import java.util.Locale;

/// The errors that several JSON commands share, with the texts of Redis.
final class JsonErrors {
    static final RespError WRONG_KEY_TYPE = RespError.of("Existing key has wrong Redis type");
    static final RespError NO_KEY =
            RespError.of("ERR could not perform this operation on a key that doesn't exist");
    static final RespError NO_PATH = RespError.of("ERR Path does not exist");
    static final RespError NO_ARRAY = RespError.of("ERR Path does not exist or not an array");
    static final RespError NO_OBJECT = RespError.of("ERR Path does not exist or not an object");
    static final RespError NO_INTEGER = RespError.of("Couldn't parse as integer");
    static final RespError WRONG_FORMAT = RespError.of("ERR wrong reply format");
    static final RespError FORMAT_IN_RESP2 =
            RespError.of("ERR FORMAT argument is not supported on RESP2");

    private JsonErrors() {}

    static CommandException wrongKind(JsonKind expected) {
        return new CommandException(
                RespError.of(
                        "WRONGTYPE wrong type of path value - expected "
                                + JsonReplies.typeName(expected)));
    }

    /// Refuses a command with the error for a wrong number of arguments, unless `holds`.
    static void requireCount(boolean holds, Args args) {
        if (!holds) {
            throw new CommandException(RespError.wrongArity(args.text(0).toLowerCase(Locale.ROOT)));
        }
    }
}
