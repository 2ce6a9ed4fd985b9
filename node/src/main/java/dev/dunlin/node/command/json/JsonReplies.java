// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.json;

import static dev.dunlin.node.command.args.CommandException.check;

import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.jsonpath.JsonPath;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.value.json.JsonDocument;
import dev.dunlin.store.value.json.JsonKind;
import dev.dunlin.store.value.json.JsonPrinter;
import java.util.Locale;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/// The forms in which commands return nodes of the open document.
final class JsonReplies {
    /// What a command gives for a match that it does not apply to.
    static final int NIL = Integer.MIN_VALUE;

    /// The values of the option FORMAT.
    enum Format {
        /// One JSON text for all matches.
        STRING,
        /// A JSON text for each match.
        STRINGS,
        /// Same, but numbers, booleans and null have their types of RESP3.
        EXPAND1,
        /// Everything has its type of RESP3.
        EXPAND;

        static Format of(Args args, int argument) {
            for (Format format : values()) {
                if (args.is(argument, format.name().toLowerCase(Locale.ROOT))) {
                    return format;
                }
            }
            throw new CommandException(JsonErrors.WRONG_FORMAT);
        }
    }

    private JsonReplies() {}

    static String typeName(JsonKind kind) {
        return switch (kind) {
            case NULL -> "null";
            case BOOLEAN -> "boolean";
            case INTEGER, UNSIGNED -> "integer";
            case DOUBLE -> "number";
            case STRING -> "string";
            case ARRAY -> "array";
            case OBJECT -> "object";
        };
    }

    /// For a write that replies with a number for each match. Called before its first change.
    static void requireRoom(JsonCall call, JsonPath path, ReplyWriter reply) {
        if (!path.isLegacy()) {
            reply.requireRoom((long) ReplyWriter.ELEMENT_BYTES * call.matches().count());
        }
    }

    /// Changes each match that is not skipped. A JSONPath gets all results, and a legacy path one.
    ///
    /// @param change takes a node, and returns its result or [#NIL]
    static void changeEach(
            JsonCall call, JsonPath path, ReplyWriter reply, IntUnaryOperator change) {
        int replied = call.changes().changeEach(change);
        if (path.isLegacy()) {
            integer(replied, reply);
            return;
        }
        reply.array(call.matches().count());
        for (int i = 0; i < call.matches().count(); i++) {
            integer(call.matches().result(i), reply);
        }
    }

    /// Replies to a write that applies to none of the matches.
    static void unchanged(JsonCall call, JsonPath path, RespError ofLegacyPath, ReplyWriter reply) {
        check(!path.isLegacy(), ofLegacyPath);
        changeEach(call, path, reply, _ -> NIL);
    }

    private static void integer(int result, ReplyWriter reply) {
        if (result == NIL) {
            reply.nil();
        } else {
            reply.integer(result);
        }
    }

    static void formatted(
            JsonCall call,
            int node,
            Format format,
            JsonPrinter.@Nullable Style style,
            ReplyWriter reply) {
        JsonKind kind = call.document().kind(node);
        boolean simple = !kind.isContainer() && kind != JsonKind.STRING;
        if (format == Format.EXPAND || (format == Format.EXPAND1 && simple)) {
            expanded(call.document(), node, reply);
        } else {
            call.beginText(style).value(call.document(), node);
            call.replyText(reply);
        }
    }

    /// Writes a node with the types of RESP3.
    static void expanded(JsonDocument document, int node, ReplyWriter reply) {
        switch (document.kind(node)) {
            case NULL -> reply.nil();
            case BOOLEAN -> reply.truth(document.booleanValue(node));
            case INTEGER -> reply.integer(document.longValue(node));
            case UNSIGNED, DOUBLE -> reply.number(document.doubleValue(node));
            case STRING -> reply.bulk(document.stringAddress(node), document.stringBytes(node));
            case ARRAY -> reply.array(document.size(node));
            case OBJECT -> reply.map(document.size(node));
        }
        for (int i = 0; i < document.size(node); i++) {
            name(document, node, i, reply);
            expanded(document, document.child(node, i), reply);
        }
    }

    /// Writes a node as JSON.RESP does: a container is an array that begins with its bracket.
    static void bracketed(JsonDocument document, int node, ReplyWriter reply) {
        JsonKind kind = document.kind(node);
        if (kind == JsonKind.BOOLEAN) {
            reply.simple(String.valueOf(document.booleanValue(node)));
        } else if (kind.isContainer()) {
            reply.array(1 + (kind == JsonKind.ARRAY ? 1L : 2L) * document.size(node));
            reply.simple(kind == JsonKind.ARRAY ? "[" : "{");
        } else {
            expanded(document, node, reply);
        }
        for (int i = 0; i < document.size(node); i++) {
            name(document, node, i, reply);
            bracketed(document, document.child(node, i), reply);
        }
    }

    /// Writes the name of a child, if the container is an object.
    static void name(JsonDocument document, int container, int position, ReplyWriter reply) {
        if (document.kind(container) == JsonKind.OBJECT) {
            expanded(document, document.name(container, position), reply);
        }
    }
}
