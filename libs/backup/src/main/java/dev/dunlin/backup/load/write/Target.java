// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.write;

import dev.dunlin.backup.log.CommandText;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.ServerInfo;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.base.cluster.NodeMemory;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotHold;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.formats.rdb.ValueCommands;
import dev.dunlin.formats.replication.RequestLimit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The cluster that is written to: who owns a slot, and which commands and databases it has.
///
/// Thread: any.
public final class Target {
    /// A command that came with Redis 7.0. The version in INFO can be configured.
    public static final String OF_REDIS_7 = "PEXPIRETIME";

    private static final int SCAN_KEYS = 1000;

    /// Where a command has its keys, as COMMAND INFO says.
    ///
    /// @param movable whether that depends on its arguments
    private record KeyPlaces(int first, int last, int step, boolean movable) {}

    /// What a load changes, and on which terms.
    ///
    /// @param slots the only ones to write to
    /// @param kept those of them whose keys stay as they are
    /// @param serial that of the hold on the slots; 0 for none
    /// @param replica whether the nodes expire no key, and get all data through CHANGEFEED APPLY
    /// @param greeting a command that prepares each connection; empty for none
    public record Scope(
            SlotSet slots, SlotSet kept, long serial, boolean replica, List<byte[]> greeting) {
        public Scope(SlotSet slots, SlotSet kept, long serial, boolean replica) {
            this(slots, kept, serial, replica, List.of());
        }

        public static Scope of(SlotSet slots) {
            return new Scope(slots, SlotSet.EMPTY, 0, false);
        }
    }

    private final Servers servers;
    private final List<Shard> shards;
    private final Scope scope;
    private final boolean cluster;
    private final int[] owners = new int[Slot.COUNT];
    private final Map<String, Optional<KeyPlaces>> commands = new ConcurrentHashMap<>();
    private final Set<Integer> databases = ConcurrentHashMap.newKeySet();
    private final Map<Integer, RequestLimit> limits = new ConcurrentHashMap<>();
    private final Map<Integer, Boolean> anyKeyAllowed = new ConcurrentHashMap<>();
    private volatile @Nullable Boolean crossSlot;
    private volatile @Nullable Boolean applies;
    private volatile @Nullable Boolean hides;

    public Target(Servers servers) throws IOException {
        this(servers, servers.shards(), Scope.of(SlotSet.ALL));
    }

    public Target(Servers servers, List<Shard> shards, Scope scope) throws IOException {
        this.servers = servers;
        this.shards = shards;
        this.scope = scope;
        this.cluster = servers.info(shards.getFirst()).number("cluster_enabled") != 0;
        for (int i = 0; i < shards.size(); i++) {
            int owner = i;
            shards.get(i).slots().forEach(slot -> owners[slot] = owner);
        }
        databases.add(0);
    }

    /// {@return the same target, whose connections begin with this command}
    public Target greetedWith(List<byte[]> command) throws IOException {
        return new Target(
                servers,
                shards,
                new Scope(scope.slots(), scope.kept(), scope.serial(), scope.replica(), command));
    }

    public Servers servers() {
        return servers;
    }

    public List<Shard> shards() {
        return shards;
    }

    /// {@return whether all keys of the target are replaced or merged, and not only those of some slots}
    public boolean isWhole() {
        return scope.slots().equals(SlotSet.ALL) && scope.kept().isEmpty();
    }

    /// {@return those of the slots that are loaded}
    public SlotSet taken(SlotSet slots) {
        return slots.intersect(scope.slots());
    }

    public boolean takesKeys(int slot) {
        return scope.slots().contains(slot);
    }

    public SlotSet kept() {
        return scope.kept();
    }

    public long serial() {
        return scope.serial();
    }

    boolean keepsExpired() {
        return scope.replica();
    }

    /// {@return whether all primaries have CHANGEFEED APPLY, and allow it to this user}
    public boolean appliesLogs() throws IOException {
        Boolean all = applies;
        if (all == null) {
            all = true;
            for (Shard shard : shards) {
                all = all && servers.ask(shard.address(), Probes::appliesLogs);
            }
            applies = all;
        }
        return all;
    }

    /// {@return whether no client can ever see a value that is written in pieces} That is so in a temporary node, and in held slots
    /// unless a node may evict the first pieces. An eviction fails a load that replays a log.
    boolean hidesPieces() throws IOException {
        Boolean all = hides;
        if (all == null) {
            all = scope.replica() || (scope.serial() != 0 && holdsWithoutEviction());
            hides = all;
        }
        return all;
    }

    private boolean holdsWithoutEviction() throws IOException {
        for (Shard shard : shards) {
            Map<String, String> info = servers.info(shard).fields();
            if (!info.containsKey(SlotHold.SERIAL_FIELD) || NodeMemory.of(info).evicts()) {
                return false;
            }
        }
        return true;
    }

    /// {@return whether the user may write keys of any name to the owner of a slot}
    boolean allowsAnyKey(int slot) throws IOException {
        Boolean allowed = anyKeyAllowed.get(owner(slot));
        if (allowed == null) {
            allowed =
                    servers.ask(
                            shards.get(owner(slot)).address(),
                            link -> Probes.allowsAnyKey(link, slot));
            anyKeyAllowed.put(owner(slot), allowed);
        }
        return allowed;
    }

    /// A shard that has survived has newer libraries than the backup.
    boolean takesLibraries(Shard shard) {
        return scope.slots().containsAll(shard.slots());
    }

    /// {@return a new connection that may write the data, which the caller closes}
    public Link connect(Shard shard) throws IOException {
        Link link = servers.connect(shard.address());
        try {
            if (scope.serial() != 0 && link.info().fields().containsKey(SlotHold.SERIAL_FIELD)) {
                link.call("CLUSTER", "DURABILITY", "LOAD-SLOTS", scope.serial());
            } else if (scope.replica()) {
                link.call("CLIENT", "IMPORT-SOURCE", "ON");
            }
            if (!scope.greeting().isEmpty()
                    && link.attempt(scope.greeting()) instanceof Link.Refusal refusal) {
                throw link.error(CommandText.shown(scope.greeting()), refusal);
            }
            return link;
        } catch (IOException e) {
            link.close();
            throw e;
        }
    }

    public boolean isCluster() {
        return cluster;
    }

    /// {@return whether one command may have keys of several slots} A standalone server allows that, and one shard with a primary port.
    public boolean allowsCrossSlot() throws IOException {
        Boolean allowed = crossSlot;
        if (allowed == null) {
            allowed =
                    !cluster
                            || (shards.size() == 1
                                    && servers.ask(
                                            shards.getFirst().address(), Probes::allowsCrossSlot));

            crossSlot = allowed;
        }
        return allowed;
    }

    /// {@return whether it has `rdb-version-check relaxed`}
    public boolean acceptsNewerRdb() throws IOException {
        return servers.ask(
                                shards.getFirst().address(),
                                link -> link.attempt("CONFIG", "GET", "rdb-version-check"))
                        instanceof List<?> pair
                && pair.contains("relaxed");
    }

    public boolean takesSeveralKeys(String name) throws IOException {
        return places(name)
                .filter(keys -> keys.movable() || keys.last() != keys.first())
                .isPresent();
    }

    /// {@return the index of the shard that owns a slot}
    public int owner(int slot) {
        return owners[slot];
    }

    /// {@return the largest request that the owner of a slot takes}
    public RequestLimit requestLimit(int slot) throws IOException {
        RequestLimit limit = limits.get(owner(slot));
        if (limit == null) {
            limit =
                    servers.ask(
                            shards.get(owner(slot)).address(),
                            link -> link.requestLimit(new TemporaryKeys().inSlot(slot)));
            limits.put(owner(slot), limit);
        }
        return limit;
    }

    /// {@return the sum of a number over all shards}
    public long sum(ToLongFunction<ServerInfo> number) throws IOException {
        long sum = 0;
        for (Shard shard : shards) {
            sum += number.applyAsLong(servers.info(shard));
        }
        return sum;
    }

    /// Gets the keys of a shard.
    @FunctionalInterface
    public interface KeyVisitor {
        void visit(int database, byte[] key) throws IOException;
    }

    /// Scans the keys of a shard's own slots, in all databases. Only the slots that are loaded count.
    public void forEachKey(Shard shard, KeyVisitor visitor) throws IOException {
        forEachKey(shard, _ -> true, visitor);
    }

    /// Same, in some databases.
    public void forEachKey(Shard shard, IntPredicate databases, KeyVisitor visitor)
            throws IOException {
        try (Link link = connect(shard)) {
            for (int database : link.info().databases().keySet()) {
                if (!databases.test(database)) {
                    continue;
                }
                link.call("SELECT", database);
                Object cursor = "0";
                do {
                    var page = (List<?>) link.call("SCAN", cursor, "COUNT", SCAN_KEYS);
                    cursor = page.getFirst();
                    for (byte[] key : ValueCommands.words(page.getLast())) {
                        int slot = Slot.ofKey(key);
                        if (shard.slots().contains(slot) && takesKeys(slot)) {
                            visitor.visit(database, key);
                        }
                    }
                } while (!cursor.equals("0"));
            }
        }
    }

    /// {@return how many keys the slots that are loaded have now}
    public long keys() throws IOException {
        long keys = 0;
        for (Shard shard : shards) {
            keys += keys(shard);
        }
        return keys;
    }

    public long keys(Shard shard) throws IOException {
        ServerInfo info = servers.info(shard);
        if (isWhole()) {
            return info.keys();
        }
        SlotSet slots = taken(shard.slots()).minus(scope.kept());
        long keys = 0;
        try (Link link = servers.connect(shard.address())) {
            for (int database : info.databases().keySet()) {
                link.call("SELECT", database);
                keys += link.countKeys(slots);
            }
        }
        return keys;
    }

    /// Deletes the keys of the slots that are loaded, but for those that are kept.
    public void clear() throws IOException {
        try (var out = new Pipelines(this)) {
            out.clear(scope.slots().minus(scope.kept()), Output.ALL_DATABASES);
            out.drain();
        }
    }

    /// Deletes all keys and functions, or only the keys if some slots stay.
    public void flush() throws IOException {
        if (!isWhole()) {
            clear();
            return;
        }
        for (Shard shard : shards) {
            servers.ask(shard.address(), link -> link.call("FLUSHALL", "SYNC"));
            servers.ask(shard.address(), Target::flushFunctions);
        }
    }

    private static Link flushFunctions(Link link) throws IOException {
        if (link.attempt("FUNCTION", "FLUSH") instanceof Link.Refusal refusal
                && !Probes.lacksFunctions(refusal)) {
            throw link.error("FUNCTION FLUSH", refusal);
        }
        return link;
    }

    /// Asks for the highest one, so that the advice of a refusal covers all of them.
    public void requireDatabases(Collection<Integer> needed) throws IOException {
        requireDatabase(needed.stream().reduce(0, Math::max));
    }

    void requireDatabase(int database) throws IOException {
        if (databases.contains(database)) {
            return;
        }
        for (Shard shard : shards) {
            if (servers.ask(shard.address(), link -> link.attempt("SELECT", database))
                    instanceof Link.Refusal(String why)) {
                throw new BackupException(
                        BackupException.Kind.PRECONDITION,
                        "the data uses database "
                                + database
                                + ", which "
                                + shard.address()
                                + " refuses: "
                                + why,
                        "start the target with "
                                + (cluster ? "cluster-databases " : "databases ")
                                + (database + 1L)
                                + " or more, or select one database with --database N");
            }
        }
        databases.add(database);
    }

    public boolean hasCommand(String name) throws IOException {
        return places(name).isPresent();
    }

    public void requireCommand(String name) throws IOException {
        if (!hasCommand(name)) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "the data needs the command " + name + ", which the target does not have",
                    "use a newer target; if it is a command of a module, --skip-modules leaves it out");
        }
    }

    /// {@return the keys of a command}
    public List<byte[]> keys(String name, List<byte[]> command) throws IOException {
        requireCommand(name);
        // COMMAND INFO names no keys for a command with subcommands, and this one follows each
        // XREADGROUP.
        KeyPlaces places =
                name.equals("XGROUP") ? new KeyPlaces(2, 2, 1, false) : places(name).orElseThrow();
        List<byte[]> keys = new ArrayList<>();
        if (places.movable() || places.first() == 0) {
            return servers.ask(
                                    shards.getFirst().address(),
                                    link -> link.attempt("COMMAND", "GETKEYS", command))
                            instanceof List<?> found
                    ? ValueCommands.words(found)
                    : keys;
        }
        int last =
                places.last() < 0
                        ? command.size() + places.last()
                        : Math.min(places.last(), command.size() - 1);
        for (int i = places.first(); i <= last; i += places.step()) {
            keys.add(command.get(i));
        }
        return keys;
    }

    private Optional<KeyPlaces> places(String name) throws IOException {
        Optional<KeyPlaces> known = commands.get(name);
        if (known == null) {
            Object reply =
                    servers.ask(
                            shards.getFirst().address(),
                            link -> link.call("COMMAND", "INFO", name));
            known =
                    reply instanceof List<?> rows
                                    && rows.getFirst() instanceof List<?> row
                                    && !row.isEmpty()
                            ? Optional.of(
                                    new KeyPlaces(
                                            number(row.get(3)),
                                            number(row.get(4)),
                                            Math.max(1, number(row.get(5))),
                                            ((List<?>) row.get(2)).contains("movablekeys")))
                            : Optional.empty();
            commands.put(name, known);
        }
        return known;
    }

    private static int number(Object reply) {
        return Integer.parseInt(reply.toString());
    }
}
