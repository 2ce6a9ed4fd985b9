// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.connection;

import dev.dunlin.base.cluster.Hosts;
import dev.dunlin.formats.number.Decimal;
import dev.dunlin.node.acl.Users;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.session.ClientLine;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.resp.RespError;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/// The options of CLIENT LIST and CLIENT KILL that select clients. A client must match all of them; when one is repeated, the last
/// one counts. Those of [#NEGATABLE] may have `NOT-` in front, as in Valkey.
///
/// Thread: used on the node's loop while one command runs.
final class ClientFilter {
    private static final Set<String> NEGATABLE =
            Set.of(
                    "id",
                    "type",
                    "addr",
                    "laddr",
                    "ip",
                    "user",
                    "name",
                    "flags",
                    "lib-name",
                    "lib-ver",
                    "db",
                    "capa");
    private static final Set<String> OTHERS = Set.of("maxage", "idle", "skipme");

    /// The letters that Valkey knows, of which [ClientLine] shows some.
    private static final String FLAGS = "bcdeiturxABEIMNOPRSTU";

    private static final RespError INVALID_ID = RespError.of("ERR Invalid client ID");
    private static final RespError BAD_ID = RespError.of("ERR client-id should be greater than 0");
    private static final RespError BAD_DATABASE =
            RespError.of("ERR DB is not an integer or out of range");

    private final CommandContext ctx;
    private final Args args;

    /// Whether it is CLIENT LIST, where Redis accepts any id, and treats every argument after ID as
    /// an id.
    private final boolean listing;

    private final Map<String, Predicate<Client>> conditions = new HashMap<>();
    private final Map<String, SortedSet<Long>> ids = new HashMap<>();
    private boolean skipMe;

    private ClientFilter(CommandContext ctx, Args args, boolean listing) {
        this.ctx = ctx;
        this.args = args;
        this.listing = listing;
        this.skipMe = !listing;
    }

    /// Reads the options of CLIENT LIST, or else CLIENT KILL, from argument 2 on.
    ///
    /// @throws CommandException for the first one that is wrong
    static ClientFilter parse(CommandContext ctx, Args args, boolean listing) {
        var filter = new ClientFilter(ctx, args, listing);
        for (int i = 2; i < args.count(); ) {
            i = filter.option(i);
        }
        return filter;
    }

    /// {@return the clients that match all options}
    List<Client> selected() {
        Predicate<Client> wanted =
                conditions.values().stream().reduce(Predicate::and).orElse(_ -> true);
        List<Client> selected = new ArrayList<>();
        for (Client client : candidates()) {
            if (wanted.test(client) && !(skipMe && client.equals(ctx.client()))) {
                selected.add(client);
            }
        }
        return selected;
    }

    /// Clients that are named by id are looked up, so the time does not depend on the others.
    private Collection<Client> candidates() {
        SortedSet<Long> named = ids.get("id");
        if (named == null) {
            return ctx.services().clients();
        }
        List<Client> found = new ArrayList<>();
        for (long id : named) {
            Client client = ctx.services().client(id);
            if (client != null) {
                found.add(client);
            }
        }
        return found;
    }

    /// {@return the position after the option}
    private int option(int at) {
        String word = args.text(at).toLowerCase(Locale.ROOT);
        boolean not = word.startsWith("not-");
        String name = not ? word.substring(4) : word;
        int value = at + 1;
        if (!isOption(word) || value == args.count()) {
            throw new CommandException(RespError.SYNTAX);
        }
        if (name.equals("id")) {
            return ids(word, value, not);
        }
        if (name.equals("skipme")) {
            skipMe = args.is(value, "yes");
            if (!skipMe && !args.is(value, "no")) {
                throw new CommandException(RespError.SYNTAX);
            }
            return value + 1;
        }
        Predicate<Client> condition =
                condition(name, value, not ? word.toUpperCase(Locale.ROOT) : "provided");
        conditions.put(word, not ? condition.negate() : condition);
        return value + 1;
    }

    private static boolean isOption(String word) {
        return NEGATABLE.contains(word)
                || OTHERS.contains(word)
                || (word.startsWith("not-") && NEGATABLE.contains(word.substring(4)));
    }

    /// Reads all ids that follow; several such options add up.
    private int ids(String word, int first, boolean not) {
        Set<Long> wanted = ids.computeIfAbsent(word, none -> new TreeSet<>());
        int at = first;
        do {
            long id = args.longAt(at++, listing ? INVALID_ID : BAD_ID);
            if (id < 1 && !listing) {
                throw new CommandException(BAD_ID);
            }
            wanted.add(id);
        } while (at < args.count() && isId(at));
        conditions.put(word, client -> wanted.contains(client.id()) != not);
        return at;
    }

    private boolean isId(int argument) {
        return listing
                ? !isOption(args.text(argument).toLowerCase(Locale.ROOT))
                : Decimal.isLong(args.address(argument), args.bytes(argument));
    }

    /// @param filter the name of the option in error messages
    private Predicate<Client> condition(String name, int argument, String filter) {
        String value = args.text(argument);
        return switch (name) {
            case "type" -> {
                ClientCommands.Type type = ClientCommands.Type.named(args, argument);
                yield client -> ClientCommands.Type.of(client) == type;
            }
            case "addr" -> client -> client.link().peerAddress().equals(value);
            case "laddr" -> client -> client.link().localAddress().equals(value);
            case "ip" ->
                    client -> Hosts.of(client.link().peerAddress()).equals(Hosts.canonical(value));
            case "name" -> client -> client.name().equals(value);
            case "lib-name" -> client -> client.libraryName().equals(value);
            case "lib-ver" -> client -> client.libraryVersion().equals(value);
            case "user" -> user(argument);
            case "db" -> database(argument);
            case "flags" -> {
                requireLetters(value, FLAGS, "flags", filter);
                yield client -> hasAll(ClientLine.flags(client), value);
            }
            case "capa" -> {
                requireLetters(value, "r", "capa", filter);
                yield Client::followsRedirects;
            }
            case "maxage" -> {
                long seconds = seconds(argument, name);
                yield client -> (ctx.steadyMs() - client.createdAtMs()) / 1000 >= seconds;
            }
            default -> {
                long seconds = seconds(argument, name);
                yield client -> (ctx.steadyMs() - client.lastCommandAtMs()) / 1000 >= seconds;
            }
        };
    }

    private Predicate<Client> user(int argument) {
        String name = args.bytesAsText(argument, Users.RULE_BYTES_MAX);
        if (ctx.access().users().find(name) == null) {
            throw new CommandException(
                    RespError.ofBytes(
                            "ERR No such user '" + ClientCommands.quoted(args, argument) + "'"));
        }
        return client -> client.user().equals(name);
    }

    private Predicate<Client> database(int argument) {
        int last = ctx.services().settings().get(Directives.DATABASES) - 1;
        long number = args.longAt(argument, BAD_DATABASE);
        if (number < 0 || number > last) {
            throw new CommandException(
                    RespError.of("ERR DB number should be between 0 and " + last));
        }
        return client -> client.database() == number;
    }

    private long seconds(int argument, String name) {
        long seconds =
                args.longAt(
                        argument,
                        RespError.of("ERR " + name + " is not an integer or out of range"));
        if (seconds <= 0) {
            throw new CommandException(RespError.of("ERR " + name + " should be greater than 0"));
        }
        return seconds;
    }

    private static void requireLetters(String value, String known, String what, String filter) {
        if (!hasAll(known, value)) {
            throw new CommandException(
                    RespError.of(
                            "ERR Unknown "
                                    + what
                                    + " found in the "
                                    + filter
                                    + " filter: "
                                    + value));
        }
    }

    private static boolean hasAll(String letters, String wanted) {
        return wanted.chars().allMatch(letter -> letters.indexOf(letter) >= 0);
    }
}
