// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lettuce;

import io.lettuce.core.protocol.ProtocolKeyword;
import io.lettuce.core.protocol.ReadOnlyCommands;
import io.lettuce.core.protocol.RedisCommand;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What this package must know about commands.
final class Commands {
    /// What a second run of a command would do.
    enum Effect {
        /// Nothing, so it is sent again as it is.
        NONE,
        /// Something that an id cannot prevent, as with PUBLISH. It is sent again only if it has not left the client.
        UNPROTECTED,
        /// It may change data, so it gets an id. So does an unknown command, because a node runs a read with an id as usual.
        WRITE
    }

    private static final Set<String> REPEATABLE =
            Stream.concat(
                            ReadOnlyCommands.getReadOnlyCommands().stream().map(Commands::name),
                            words(
                                    "AUTH DBSIZE LASTSAVE LOLWUT OBJECT PING PUBSUB READONLY ROLE SELECT UNWATCH WATCH"))
                    .collect(Collectors.toUnmodifiableSet());

    private static final Set<String> UNPROTECTED =
            words(
                            """
                            ACL ASKING BGREWRITEAOF BGSAVE CHANGEFEED CLIENT CLUSTER COMMANDLOG CONFIG DEBUG DISCARD EXEC FAILOVER FUNCTION HELLO HOTKEYS \
                            LATENCY MEMORY MIGRATE MODULE MONITOR MULTI ONCE PFDEBUG PFSELFTEST PSUBSCRIBE PSYNC PUBLISH PUNSUBSCRIBE QUIT RECEIPTS REPLCONF REPLICAOF RESET \
                            SAVE SENTINEL SETASIDE SHUTDOWN SLAVEOF SLOWLOG SPUBLISH SSUBSCRIBE STANDBY STOREDCONFIG SUBSCRIBE SUNSUBSCRIBE SYNC UNSUBSCRIBE WAIT WAITAOF\
                            """)
                    .collect(Collectors.toUnmodifiableSet());

    private Commands() {}

    private static Stream<String> words(String text) {
        return Stream.of(text.split(" "));
    }

    static String name(RedisCommand<?, ?, ?> command) {
        return name(command.getType());
    }

    private static String name(ProtocolKeyword type) {
        return new String(type.getBytes(), StandardCharsets.US_ASCII).toUpperCase(Locale.ROOT);
    }

    static Effect effect(String name) {
        if (UNPROTECTED.contains(name)) {
            return Effect.UNPROTECTED;
        }
        return REPEATABLE.contains(name) ? Effect.NONE : Effect.WRITE;
    }

    static boolean controlsTransaction(String name) {
        return switch (name) {
            case "MULTI", "EXEC", "DISCARD", "WATCH" -> true;
            default -> false;
        };
    }

    /// {@return whether it changes what the commands after it mean, so that none may pass it}
    static boolean isBarrier(String name) {
        return switch (name) {
            case "AUTH", "SELECT", "UNWATCH", "WATCH" -> true;
            default -> false;
        };
    }

    /// {@return whether this write has no slot, in which a cluster could keep its receipt}
    static boolean lacksKeys(Encoded command) {
        return switch (command.name()) {
            case "FLUSHALL", "FLUSHDB", "SWAPDB" -> true;
            case "EVAL", "EVALSHA", "FCALL" -> command.word(2).equals("0");
            default -> false;
        };
    }

    /// {@return how long the node may keep the reply back on purpose, which can be infinite}
    static double blockingMs(Encoded command) {
        int last = command.count() - 1;
        return switch (command.name()) {
            case "BLPOP", "BRPOP", "BRPOPLPUSH", "BZPOPMAX", "BZPOPMIN" ->
                    1000 * timeout(command, last);
            case "BLMOVE", "BLMOVEM" -> 1000 * timeout(command, 5);
            case "BLMPOP", "BZMPOP" -> 1000 * timeout(command, 1);
            case "WAIT", "WAITAOF" -> timeout(command, last);
            case "XREAD", "XREADGROUP" -> streamBlockingMs(command);
            default -> 0;
        };
    }

    private static double streamBlockingMs(Encoded command) {
        for (int i = 1; i < command.count() && !command.word(i).equalsIgnoreCase("STREAMS"); i++) {
            if (command.word(i).equalsIgnoreCase("GROUP")) {
                i += 2;
            } else if (command.word(i).equalsIgnoreCase("BLOCK")) {
                return timeout(command, i + 1);
            }
        }
        return 0;
    }

    private static double timeout(Encoded command, int index) {
        try {
            double timeout = Double.parseDouble(command.word(index));
            return timeout == 0 ? Double.POSITIVE_INFINITY : timeout > 0 ? timeout : 0;
        } catch (NumberFormatException _) {
            // The node answers at once, with an error.
            return 0;
        }
    }
}
