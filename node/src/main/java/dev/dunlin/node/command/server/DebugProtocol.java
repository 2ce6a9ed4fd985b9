// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.server;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import java.util.Locale;

/// DEBUG PROTOCOL: one fixed reply of each RESP3 type. The test suites of client libraries compare them byte for byte with those of Redis.
///
/// Thread: the node's loop.
final class DebugProtocol {
    /// The elements of the array and of the set, and the keys of the map, are the numbers below this.
    private static final int ELEMENTS = 3;

    /// The header of an attribute with one pair. No other command sends attributes.
    private static final byte[] ONE_ATTRIBUTE = "|1\r\n".getBytes(US_ASCII);

    private static final RespError NEEDS_RESP3 =
            RespError.of("ERR RESP2 is not supported by this command");
    private static final RespError UNKNOWN_TYPE =
            RespError.of(
                    "ERR Wrong protocol type name. Please use one of the following: "
                            + "string|integer|double|bignum|null|array|set|map|attrib|push|verbatim|true|false");

    private DebugProtocol() {}

    static void reply(CommandContext ctx, String type, ReplyWriter reply) {
        switch (type.toLowerCase(Locale.ROOT)) {
            case "string" -> reply.bulk("Hello World");
            case "integer" -> reply.integer(12345);
            case "double" -> reply.number(3.141);
            case "bignum" ->
                    reply.bigNumber("1234567999999999999999999999999999999".getBytes(US_ASCII));
            case "null" -> reply.nil();
            case "array" -> {
                reply.array(ELEMENTS);
                numbers(reply);
            }
            case "set" -> {
                reply.set(ELEMENTS);
                numbers(reply);
            }
            case "map" -> map(reply);
            case "attrib" -> attribute(reply);
            case "push" -> push(ctx, reply);
            case "verbatim" ->
                    reply.verbatim("txt", "This is a verbatim\nstring".getBytes(US_ASCII));
            case "true" -> reply.truth(true);
            case "false" -> reply.truth(false);
            default -> throw new CommandException(UNKNOWN_TYPE);
        }
    }

    private static void numbers(ReplyWriter reply) {
        for (int i = 0; i < ELEMENTS; i++) {
            reply.integer(i);
        }
    }

    private static void map(ReplyWriter reply) {
        reply.map(ELEMENTS);
        for (int i = 0; i < ELEMENTS; i++) {
            reply.integer(i);
            reply.truth(i == 1);
        }
    }

    private static void attribute(ReplyWriter reply) {
        if (reply.resp3()) {
            reply.raw(ONE_ATTRIBUTE);
            reply.bulk("key-popularity");
            reply.array(2);
            reply.bulk("key:123");
            reply.integer(90);
        }
        reply.bulk("Some real reply following the attribute");
    }

    private static void push(CommandContext ctx, ReplyWriter reply) {
        CommandException.check(reply.resp3(), NEEDS_RESP3);
        reply.bulk("Some real reply following the push reply");
        if (ctx.inTransaction() || ctx.client().wantsNoReply()) {
            // A push must not be inside the reply of EXEC, and CLIENT REPLY OFF does not drop it.
            ctx.client().link().send(DebugProtocol::pushMessage);
        } else {
            pushMessage(reply);
        }
    }

    private static void pushMessage(ReplyWriter reply) {
        reply.push(2);
        reply.bulk("server-cpu-usage");
        reply.integer(42);
    }
}
