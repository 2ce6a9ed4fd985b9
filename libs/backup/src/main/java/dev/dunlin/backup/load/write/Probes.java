// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.write;

import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.formats.rdb.ValueCommands;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Finds out what a server would do with a command, without running it. A server checks a command when it is queued in a transaction.
public final class Probes {
    /// The errors of a server that refuses every write.
    private static final Set<String> NO_WRITES = Set.of("READONLY", "MISCONF", "NOREPLICAS");

    /// So many commands are sent before their replies are read.
    private static final int PIPELINE = 1024;

    /// Lets the writes of a connection take a node a little above its `maxmemory`.
    public static final List<byte[]> OVERFILL =
            ValueCommands.words("CHANGEFEED", "APPLY", "OVERFILL");

    private Probes() {}

    /// {@return whether all primaries take [#OVERFILL]} One that waits for a recovery cannot tell yet, and counts as one that does.
    public static boolean mayOverfill(Target target) throws IOException {
        for (Shard shard : target.shards()) {
            try (Link link = target.servers().connect(shard.address())) {
                if (link.attempt(OVERFILL) instanceof Link.Refusal refusal
                        && !codeOf(refusal).equals("CLUSTERDOWN")) {
                    return false;
                }
            }
        }
        return true;
    }

    static boolean appliesLogs(Link link) throws IOException {
        return link.attempt("COMMAND", "INFO", "changefeed|apply") instanceof List<?> rows
                && rows.getFirst() instanceof List<?> row
                && !row.isEmpty()
                && isPermitted(link, "CHANGEFEED", "APPLY");
    }

    static boolean mayHoldSlots(Link link) throws IOException {
        return isPermitted(link, "CLUSTER", "DURABILITY", "STATUS");
    }

    /// {@return whether the user may write a key of this slot that does not look like those of an application}
    static boolean allowsAnyKey(Link link, int slot) throws IOException {
        return isPermitted(link, "PEXPIRE", new TemporaryKeys().inSlot(slot), "never");
    }

    /// Held slots are refused only after the check for different slots.
    static boolean allowsCrossSlot(Link link) throws IOException {
        return !(link.attempt("EXISTS", "a", "b") instanceof Link.Refusal(String why))
                || why.startsWith("LOADING");
    }

    /// Throws if a primary accepts no write now.
    ///
    /// @param flush whether it must also accept FLUSHALL, and FUNCTION FLUSH if it has functions at all
    public static void requireWritable(Servers servers, Shard shard, boolean flush)
            throws IOException {
        servers.ask(
                shard.address(),
                link -> {
                    // Without transactions, the commands of a key would run one by one.
                    link.call("MULTI");
                    link.call("DISCARD");
                    // With these arguments, none of the commands could change anything.
                    if (queued(
                                                    link,
                                                    "EXPIRE",
                                                    new TemporaryKeys()
                                                            .inSlot(shard.slots().next(0)),
                                                    "never")
                                            .orElse("")
                                    instanceof Link.Refusal refusal
                            && NO_WRITES.contains(codeOf(refusal))) {
                        throw link.error("writes", refusal);
                    }
                    for (String command :
                            flush ? List.of("FLUSHALL", "FUNCTION FLUSH") : List.<String>of()) {
                        if (queued(link, List.of(command.split(" ", -1)), "never").orElse("")
                                        instanceof Link.Refusal refusal
                                && !lacksFunctions(refusal)) {
                            throw link.error(command, refusal);
                        }
                    }
                    return link;
                });
    }

    /// {@return whether this reply comes from a server without the command FUNCTION} Redis 6 and some hosted services are such.
    static boolean lacksFunctions(Link.Refusal refusal) {
        return refusal.text().matches("(?is)ERR unknown command ['`]function['`].*");
    }

    /// {@return why the server does not take these commands in one transaction} None of them runs. The caller closes the link.
    public static Optional<String> refusalToQueue(Link link, List<List<byte[]>> commands)
            throws IOException {
        link.call("MULTI");
        try {
            for (int first = 0; first < commands.size(); first += PIPELINE) {
                int end = Math.min(commands.size(), first + PIPELINE);
                for (List<byte[]> command : commands.subList(first, end)) {
                    link.send(command);
                }
                link.flush();
                for (int i = first; i < end; i++) {
                    if (link.reply() instanceof Link.Refusal(String why)) {
                        return Optional.of(why);
                    }
                }
            }
            link.call("DISCARD");
            return Optional.empty();
        } catch (IOException e) {
            // A server closes the connection of a client that queues too much.
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private static boolean isPermitted(Link link, Object... words) throws IOException {
        return queued(link, words).filter(reply -> !codeOf(reply).equals("NOPERM")).isPresent();
    }

    /// {@return the reply to a command in a transaction that is discarded; empty if the server allows no transaction}
    private static Optional<Object> queued(Link link, Object... words) throws IOException {
        if (!link.attempt("MULTI").equals("OK")) {
            return Optional.empty();
        }
        Object reply = link.attempt(words);
        link.call("DISCARD");
        return Optional.of(reply);
    }

    private static String codeOf(Object reply) {
        return reply instanceof Link.Refusal(String text) ? text.split(" ", 2)[0] : "";
    }
}
