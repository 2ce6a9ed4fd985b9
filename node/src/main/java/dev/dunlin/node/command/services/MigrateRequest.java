// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.services;

import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.KeySpec;
import dev.dunlin.node.resp.RespError;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/// The arguments of MIGRATE: `MIGRATE host port key|"" db timeout [COPY] [REPLACE] [AUTH pw|AUTH2 user pw] [KEYS k ...]`.
///
/// @param session where the keys go, and as whom
/// @param timeoutMs how long the other node may take to answer, at least 1
/// @param keys those of the named keys that exist
public record MigrateRequest(
        Session session,
        long timeoutMs,
        boolean copy,
        boolean replace,
        int database,
        List<byte[]> keys) {
    public static final List<KeySpec> KEYS =
            List.of(
                    new KeySpec(
                            List.of("RW", "access", "delete"),
                            new KeySpec.Begin.Index(3),
                            new KeySpec.Find.Range(0, 1, 0)),
                    new KeySpec(
                            List.of("RW", "access", "delete", "incomplete"),
                            new KeySpec.Begin.Keyword("KEYS", -2),
                            new KeySpec.Find.Range(-1, 1, 0)));

    private static final long DEFAULT_TIMEOUT_MS = 1000;

    /// What a connection to the other node can be used for again.
    ///
    /// @param identity the arguments of AUTH, empty without it
    public record Session(String host, int port, long database, List<ByteBuffer> identity) {}

    private static List<ByteBuffer> identity(List<byte[]> authentication) {
        return authentication.stream().map(ByteBuffer::wrap).toList();
    }

    /// Visits the keys. Without the option KEYS, that is the third argument, even if it is empty. With KEYS, it is all arguments
    /// after that word, or none if the third argument is not empty, which is an error.
    public static void forEachKey(Args args, java.util.function.IntConsumer visitor) {
        for (int i = 6; i < args.count() && mentionsKeys(args); i++) {
            if (args.is(i, "keys")) {
                for (int key = i + 1; key < args.count() && args.bytes(3) == 0; key++) {
                    visitor.accept(key);
                }
                return;
            }
            if (args.is(i, "auth")) {
                i++;
            } else if (args.is(i, "auth2")) {
                i += 2;
            }
        }
        if (args.count() > 3) {
            visitor.accept(3);
        }
    }

    /// {@return whether the word KEYS is anywhere before the last argument} Redis checks this before it reads the options.
    private static boolean mentionsKeys(Args args) {
        for (int i = args.count() - 2; i > 1; i--) {
            if (args.is(i, "keys")) {
                return true;
            }
        }
        return false;
    }

    /// Reads the arguments.
    ///
    /// @param exists looks up the key at a position
    /// @throws CommandException when the arguments are not valid
    public static MigrateRequest parse(Args args, int fromDatabase, IntPredicate exists) {
        boolean copy = false;
        boolean replace = false;
        List<byte[]> authentication = new ArrayList<>();
        int firstKey = 3;
        int lastKey = 3;
        for (int i = 6; i < args.count(); i++) {
            int left = args.count() - 1 - i;
            if (args.is(i, "copy")) {
                copy = true;
            } else if (args.is(i, "replace")) {
                replace = true;
            } else if (args.is(i, "auth") && left >= 1) {
                authentication = List.of(KeyPayload.word("AUTH"), args.copy(++i));
            } else if (args.is(i, "auth2") && left >= 2) {
                authentication =
                        List.of(KeyPayload.word("AUTH"), args.copy(i + 1), args.copy(i + 2));
                i += 2;
            } else if (args.is(i, "keys")) {
                if (args.bytes(3) != 0) {
                    throw new CommandException(
                            RespError.of(
                                    "ERR When using MIGRATE KEYS option, the key argument must be"
                                            + " set to the empty string"));
                }
                firstKey = i + 1;
                lastKey = args.count() - 1;
                break;
            } else {
                throw new CommandException(RespError.SYNTAX);
            }
        }
        long timeoutMs = args.longAt(5);
        long database = args.longAt(4);
        int port = args.intAt(2, 0, 65535, RespError.NOT_AN_INTEGER);
        if (timeoutMs <= 0) {
            timeoutMs = DEFAULT_TIMEOUT_MS;
        }
        List<byte[]> keys = new ArrayList<>();
        for (int i = firstKey; i <= lastKey; i++) {
            if (exists.test(i)) {
                keys.add(args.copy(i));
            }
        }

        return new MigrateRequest(
                new Session(args.text(1), port, database, identity(authentication)),
                timeoutMs,
                copy,
                replace,
                fromDatabase,
                keys);
    }
}
