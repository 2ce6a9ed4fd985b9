// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import dev.dunlin.clusterbus.model.Slot;
import dev.dunlin.node.config.BufferShares;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.heap.HeapBudget;
import dev.dunlin.node.keyspace.Database;
import dev.dunlin.node.keyspace.KeySlot;
import dev.dunlin.node.keyspace.Keyspace;
import dev.dunlin.node.keyspace.ValueKind;
import dev.dunlin.node.offheap.Allocator;
import dev.dunlin.node.offheap.Entry;
import dev.dunlin.node.offheap.Memory;
import dev.dunlin.node.persistence.rdb.RdbEncoder;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.node.tracking.Tracker;
import dev.dunlin.node.tracking.Tracking;
import dev.dunlin.node.value.Values;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// What a handler works with: the client that sent the command, its database, the time, and what the command changes.
///
/// One context serves all commands of a node, one after the other. It also has the rules for looking up a key: an expired key
/// does not exist for clients. A primary deletes it and logs that; a replica hides it until its primary's deletion arrives.
///
/// Thread: owned by the node's loop.
public final class CommandContext {
    /// What a lookup returns when there is no such key.
    public static final int MISSING = Allocator.NULL;

    public static final byte[] DEL = "DEL".getBytes(StandardCharsets.UTF_8);

    static final byte[] UNLINK = "UNLINK".getBytes(StandardCharsets.UTF_8);

    private static final byte[] NO_BYTES = {};

    private static final int SHORT_NAME_BYTES = 1024;
    private static final RespError LOG_TOO_LONG =
            RespError.of(
                    "ERR the names in this command are too long to be replicated for so many elements; use a smaller count");

    private final Keyspace keyspace;
    private final NodeServices services;
    private final AccessControl access;
    private final KeyspaceStats stats;
    private final Watches watches = new Watches();
    private final KeyWaiters blockedKeys;
    private final Monitors monitors;
    private final KeyEvents events;
    private final Tracking tracking;
    private final Effects effects = new Effects();
    private final RandomGenerator random = new SplittableRandom();
    private final Values values;
    private final Args spareArgs;
    private final ReplicaKeys replicaKeys;

    /// [Settings#changes] when the limits of `values` were last set.
    private int settingsSeen = -1;

    /// For payloads of DUMP. It is kept because its memory is large beside a small value.
    private @Nullable RdbEncoder encoder;

    private @Nullable CommandRunner runner;
    private Client client;
    private Database database;
    private long unixMs;

    /// Changes since the node's start. A command that has raised this number is logged.
    private long dirty;

    /// The event of the running command's next changes; see [KeyEvents].
    private String event = KeyEvents.NONE;

    /// Whether the running command is one that changes data.
    private boolean writing;

    /// Who has to hear of changes, because slots are being moved; null when none is.
    private @Nullable KeyChanges keyChanges;

    /// Whether the running command has changed something without naming the key.
    private boolean changedUnnamed;

    /// Whether the running command tells of keys that it has not found.
    private boolean tellsMisses;

    /// How many keys the database had when the last event was told.
    private long keysBefore;

    /// What other clients are told while a script takes too long; null if none does.
    private @Nullable RespError busyError;

    private boolean halfWritten;

    private CommandContext(Keyspace keyspace, NodeServices services, Client nobody) {
        this.keyspace = keyspace;
        this.services = services;
        this.access = new AccessControl(this);
        this.stats = services.stats();
        this.client = nobody;
        this.database = keyspace.database(0);
        this.values = new Values(keyspace);
        this.spareArgs = new Args(keyspace.index(), services.clusterEnabled());
        this.tracking = services.tracking();
        this.monitors = new Monitors(services.pubSub());
        this.replicaKeys = new ReplicaKeys(this, System::nanoTime, services.heap().open());
        this.events = new KeyEvents(services.pubSub(), services.settings());
        this.blockedKeys = new KeyWaiters(new Args(keyspace.index(), services.clusterEnabled()));
    }

    /// Creates a context that no client has used yet.
    public static CommandContext create(Keyspace keyspace, NodeServices services) {
        return new CommandContext(keyspace, services, new Client(0, ClientLink.NONE, 0, true));
    }

    /// {@return access to the values of each type, with the limits of the current settings}
    public Values values() {
        Settings settings = services.settings();
        if (settingsSeen != settings.changes()) {
            settingsSeen = settings.changes();
            ValueLimits.apply(settings, values);
        }
        return values;
    }

    /// {@return whether the running command is part of a transaction}
    public boolean inTransaction() {
        return client.transaction().isOpen();
    }

    /// {@return an encoder for values that are sent to clients and other nodes}
    RdbEncoder encoder() {
        boolean compress = services().settings().get(Directives.RDB_COMPRESSION);
        RdbEncoder ready = encoder;
        if (ready == null || ready.compresses() != compress) {
            ready = new RdbEncoder(compress);
            encoder = ready;
        }
        return ready;
    }

    /// {@return spare arguments, for looking at other commands while one is running}
    public Args spareArgs() {
        return spareArgs;
    }

    /// {@return the keys that clients have written on this replica}
    ReplicaKeys replicaKeys() {
        return replicaKeys;
    }

    /// {@return how many keys this replica deletes by itself when they expire}
    public int replicaKeysTracked() {
        return replicaKeys.size();
    }

    /// Called when the node's role changes, and when its data set is about to be replaced by the primary's.
    public void forgetReplicaKeys() {
        replicaKeys.clear();
    }

    /// Called before a command runs.
    void starting(Command command) {
        event = command.event();
        writing = command.has(Flag.WRITE);
        if (events.isOn()) {
            keysBefore = database.size();
            tellsMisses = KeyEvents.tellsMisses(command.name());
        }
    }

    /// Names the event of the changes that follow, if it is not the usual one of the running command. An empty name is for changes
    /// that are part of another one.
    public void event(String name) {
        event = name;
    }

    /// {@return whether anybody wants to know which keys change}
    boolean isChangeOfInterest() {
        return !watches.isEmpty()
                || !blockedKeys.isEmpty()
                || !tracking.isEmpty()
                || events.isOn()
                || keyChanges != null;
    }

    /// Tells those who may have read a key, or are copying it, that it has changed without a command, or has left the node.
    public void forgetRead(int inDatabase, byte[] key) {
        if (!tracking.isEmpty()) {
            tracking.changed(key);
        }
        KeyChanges listener = keyChanges;
        if (listener != null && listener.concerns(Slot.ofKey(key))) {
            listener.changed(inDatabase, key);
        }
    }

    /// Sets who hears of changes to keys from now on, or null.
    public void listener(@Nullable KeyChanges listener) {
        keyChanges = listener;
    }

    /// Tells that databases have been emptied.
    public void emptied() {
        tracking.flushed();
        KeyChanges listener = keyChanges;
        if (listener != null) {
            listener.emptied();
        }
        if (services.clusterEnabled()) {
            services.slotMigrations().emptied();
        }
    }

    /// Called after a command has run. Some, such as XACK, change a value but do not count as changing the key, so that nobody who
    /// watches it is told. For a copy of the key they matter like all others.
    void ended(Command command, Args args) {
        KeyChanges listener = keyChanges;
        if (listener != null && changedUnnamed) {
            command.forEachKey(args, key -> copyIsOld(listener, database, args, key));
        }
        changedUnnamed = false;
    }

    private static void copyIsOld(KeyChanges listener, Database db, Args args, int argument) {
        if (listener.concerns(args.slot(argument))) {
            listener.changed(db.number(), args.copy(argument));
        }
    }

    /// Ends CLIENT TRACKING.
    public void stopTracking(Client of) {
        Tracker tracker = of.tracker();
        if (tracker != null) {
            tracking.stop(tracker);
            of.tracker(null);
        }
    }

    /// Remembers which keys a client has read.
    void track(Command command, Args args) {
        Tracker tracker = client.tracker();
        if (tracker != null && command.has(Flag.READONLY) && tracker.remembers()) {
            command.forEachKey(
                    args,
                    key -> {
                        if (HeapBudget.hasRoom(args.bytes(key))) {
                            tracking.read(tracker, args.copy(key));
                        } else {
                            tracking.invalidateAll(tracker);
                        }
                    });
        }
    }

    /// Tells that a key is new which may have replaced another one, so that there are not more keys than before.
    public void tellOfNew(Database db, Args args, int argument) {
        if (events.isOn()) {
            events.tell(KeyEvents.NEW, db, args.address(argument), args.bytes(argument));
            keysBefore = database.size();
        }
    }

    /// Tells those who want to know what has happened to a key, in addition to what [#changed] tells.
    public void tell(String name, Args args, int argument) {
        if (events.isOn()) {
            events.tell(name, database, args.address(argument), args.bytes(argument));
        }
    }

    /// Same, for a key of any database that is not in the arguments.
    void tell(String name, Database db, byte[] key) {
        if (events.tells(name)) {
            NativeCopy.run(key, address -> events.tell(name, db, address, key.length));
        }
    }

    private void tellOfChange(Database db, Args args, int argument) {
        if (db == database) {
            if (db.size() > keysBefore) {
                events.tell(KeyEvents.NEW, db, args.address(argument), args.bytes(argument));
            }
            keysBefore = db.size();
        }
        events.tell(event, db, args.address(argument), args.bytes(argument));
    }

    /// Switches to the client whose command runs next.
    ///
    /// @param timeMs Unix time
    public void enter(Client asking, long timeMs) {
        client = asking;
        database = keyspace.database(asking.database());
        unixMs = timeMs;
    }

    public void runner(CommandRunner newRunner) {
        runner = newRunner;
    }

    /// {@return the runner, for commands that run other commands}
    public CommandRunner runner() {
        return Objects.requireNonNull(runner);
    }

    public Keyspace keyspace() {
        return keyspace;
    }

    /// {@return the node's other parts}
    public AccessControl access() {
        return access;
    }

    /// Closes a connection. The client whose command is running still gets its reply.
    public void disconnect(Client other) {
        if (other.equals(client) && runner().isRunning()) {
            other.closeAfterReplies();
        } else {
            other.link().close();
        }
    }

    public NodeServices services() {
        return services;
    }

    public Client client() {
        return client;
    }

    /// {@return the client's database}
    public Database database() {
        return database;
    }

    /// Switches the client to another database.
    public void select(int number) {
        client.database(number);
        database = keyspace.database(number);
    }

    /// {@return Unix time in milliseconds, for dates such as when a key expires; it does not change during a command or a transaction}
    public long unixMs() {
        return unixMs;
    }

    /// {@return the time for durations and deadlines; see [NodeServices#steadyMs]}
    public long steadyMs() {
        return services.steadyMs();
    }

    public Effects effects() {
        return effects;
    }

    /// Refuses a command whose effects would repeat long names so often that the log does not fit into memory. Called before anything is changed.
    ///
    /// @param commands how many commands it may log
    /// @param nameBytes the names that each of them repeats
    public void requireRoomToLog(long commands, long nameBytes) {
        if (nameBytes > SHORT_NAME_BYTES && effects.listening() && !client.fromPrimary()) {
            CommandException.check(
                    (double) commands * nameBytes <= BufferShares.ofProcess().requestBytes(),
                    LOG_TOO_LONG);
            HeapRoom.require(3 * nameBytes);
        }
    }

    public Watches watches() {
        return watches;
    }

    public KeyWaiters blockedKeys() {
        return blockedKeys;
    }

    /// Sets what other clients are told while a script takes too long; null when it has ended.
    public void busy(@Nullable RespError error, boolean scriptHasWritten) {
        busyError = error;
        halfWritten = scriptHasWritten;
    }

    /// {@return whether a script that takes too long has made some of its writes, so that the data set must not be saved}
    public boolean isHalfWritten() {
        return halfWritten;
    }

    public boolean isBusy() {
        return busyError != null;
    }

    public @Nullable RespError busyError() {
        return busyError;
    }

    /// {@return whether the running command may block its client; if not, it must answer as if the timeout had passed}
    public boolean mayBlock() {
        return !inTransaction() && !client.fromPrimary() && !client.isScript();
    }

    /// Blocks the client. Its command runs again after one of the keys in `wish` has changed. Allowed only if [#mayBlock].
    public void block(Args args, KeyWaiters.Wish wish) {
        blockedKeys.await(this, QueuedCommand.copyOf(running(), args), wish);
    }

    /// Same as [#block(Args, KeyWaiters.Wish)], but the command that runs again is `command`. It is the client's command without
    /// arguments that depend on the time of the call, such as the id `$` of XREAD.
    public void block(byte[][] command, KeyWaiters.Wish wish) {
        blockedKeys.await(this, QueuedCommand.copyOf(running(), command), wish);
    }

    private Command running() {
        return Objects.requireNonNull(client.lastCommand());
    }

    /// {@return whether it is a node of a cluster without numbered databases, as all are in Redis}
    public boolean hasOnlyDatabaseOfCluster() {
        return services.clusterEnabled() && keyspace.databases() == 1;
    }

    /// {@return whether a key exists, has not expired, and has a value of one of these kinds}
    boolean holds(KeyName key, IntPredicate kinds) {
        int ref = findByName(keyspace.database(key.database()), key.name());
        return ref != MISSING && !isExpired(ref) && kinds.test(Entry.kind(entry(ref)));
    }

    public Monitors monitors() {
        return monitors;
    }

    public long dirty() {
        return dirty;
    }

    public RandomGenerator random() {
        return random;
    }

    /// {@return the address of an entry; valid until something is allocated or freed}
    public long entry(int ref) {
        return keyspace.allocator().address(ref);
    }

    // Lookups

    /// {@return the entry of a key that will only be read, or [#MISSING]; counts a hit or a miss}
    public int read(Args args, int argument) {
        int ref = find(database, args, argument);
        if (ref == MISSING) {
            missed(args, argument);
            return MISSING;
        }
        stats.keyspaceHits++;
        if (!client.noTouch()) {
            touch(ref);
        }
        return ref;
    }

    /// {@return the entry of a key without noting an access, or [#MISSING]; counts a hit or a miss}
    public int peek(Args args, int argument) {
        int ref = find(database, args, argument);
        if (ref == MISSING) {
            missed(args, argument);
        } else {
            stats.keyspaceHits++;
        }
        return ref;
    }

    private void missed(Args args, int argument) {
        stats.keyspaceMisses++;
        if (tellsMisses) {
            tell(KeyEvents.MISSED, args, argument);
        }
    }

    /// {@return the entry of a key that will be changed, or [#MISSING]}
    public int write(Args args, int argument) {
        return write(database, args, argument);
    }

    /// {@return the entry of a key of any database that will be changed, or [#MISSING]}
    public int write(Database db, Args args, int argument) {
        int ref = find(db, args, argument);
        if (ref != MISSING && !client.noTouch()) {
            touch(ref);
        }
        return ref;
    }

    /// {@return the entry of a string that will only be read, or [#MISSING]}
    ///
    /// @throws CommandException WRONGTYPE
    public int readString(Args args, int argument) {
        return requireString(read(args, argument));
    }

    /// {@return the entry of a string that will be changed, or [#MISSING]}
    ///
    /// @throws CommandException WRONGTYPE
    public int writeString(Args args, int argument) {
        return requireString(write(args, argument));
    }

    /// {@return the same reference}
    ///
    /// @throws CommandException WRONGTYPE when it is an entry of another type
    public int requireString(int ref) {
        return require(ref, ValueKind::isString);
    }

    /// {@return the same reference}
    ///
    /// @param type tells whether a [ValueKind] belongs to the wanted type
    /// @throws CommandException WRONGTYPE when it is an entry of another type
    public int require(int ref, IntPredicate type) {
        if (ref != MISSING && !type.test(Entry.kind(entry(ref)))) {
            throw new CommandException(RespError.WRONG_TYPE);
        }
        return ref;
    }

    /// {@return whether the entry has an expiry that has passed}
    public boolean isExpired(int ref) {
        long entry = entry(ref);
        return Entry.expires(entry) && unixMs > Entry.expireAtMs(entry);
    }

    /// {@return whether an entry does not exist for the client, because it has expired}
    public boolean isHidden(int ref) {
        return isExpired(ref) && !seesExpired();
    }

    private int find(Database db, Args args, int argument) {
        long address = args.address(argument);
        int bytes = args.bytes(argument);
        long hashOfKey = args.hash(argument);
        int slot = args.slot(argument);
        int ref = db.find(slot, address, bytes, hashOfKey);
        return ref != MISSING && isExpired(ref) ? expired(db, slot, ref, hashOfKey) : ref;
    }

    /// Applies the expiry rules to an entry of the client's database that was not found by its key, but by SCAN or RANDOMKEY.
    ///
    /// @return the entry when the command may see it, else [#MISSING]
    public int unlessExpired(int ref) {
        if (!isExpired(ref)) {
            return ref;
        }
        long entry = entry(ref);
        long hashOfKey = keyspace.hash(Entry.key(entry), Entry.keyBytes(entry));
        return expired(database, slotOf(entry), ref, hashOfKey);
    }

    /// Applies the expiry rules to an entry whose time has passed.
    ///
    /// @return the entry when the command may still see it, else [#MISSING]
    private int expired(Database db, int slot, int ref, long hashOfKey) {
        if (seesExpired()) {
            return ref;
        }
        if (!mayDeleteExpired()) {
            return MISSING;
        }
        keyspace.limitGarbage();
        byte[] key =
                deleteUnasked(db, slot, ref, hashOfKey, effects.listening(), KeyEvents.EXPIRED);
        stats.expiredKeys++;
        if (key != null) {
            effects.before(db.number(), expiryWord(), key);
        }
        return MISSING;
    }

    /// {@return whether what has expired still exists for the client} A primary decides when a key goes; until then its commands see it.
    /// The same is true of a program that copies a data set here.
    boolean seesExpired() {
        return client.fromPrimary() || (client.importSource() && services.importsData());
    }

    /// {@return whether the running command may delete what has expired} A write does so even while a data set is imported: replicas, which
    /// get the write too, would apply it to the old value. So does a write of a client on a replica, which would change a value that
    /// nobody can read.
    boolean mayDeleteExpired() {
        return services.mayExpire()
                || (writing && (services.importsData() || services.isWritableReplica()));
    }

    /// {@return the name of the command that logs the deletion of an expired key}
    public byte[] expiryWord() {
        return services.settings().get(Directives.LAZYFREE_LAZY_EXPIRE) ? UNLINK : DEL;
    }

    /// {@return the name of the command that logs the deletion of a key by a command that has another purpose}
    public byte[] deletionWord() {
        return services.settings().get(Directives.LAZYFREE_LAZY_SERVER_DEL) ? UNLINK : DEL;
    }

    /// {@return the key that was deleted if `needsKey`, else null}
    private byte @Nullable [] deleteUnasked(
            Database db, int slot, int ref, long hashOfKey, boolean needsKey, String why) {
        byte[] key = null;
        if (needsKey || isChangeOfInterest()) {
            key = copy(Entry.key(entry(ref)), Entry.keyBytes(entry(ref)));
        }
        db.delete(slot, ref, hashOfKey);
        if (key != null && events.isOn()) {
            tell(why, db, key);
            keysBefore = database.size();
        }
        if (key != null) {
            forgetRead(db.number(), key);
        }
        if (key != null && !watches.isEmpty()) {
            watches.changed(db.number(), key, false);
        }
        if (key != null && !blockedKeys.isEmpty()) {
            blockedKeys.changed(db.number(), key);
        }
        return needsKey ? key : null;
    }

    /// Deletes an entry that [dev.dunlin.node.keyspace.Expiry] has found expired, if it is still in its database.
    ///
    /// @return the key that was deleted, or an empty array if not `needsKey`; null
    /// when the entry was not in its database any more
    byte @Nullable [] expire(Database db, int ref, boolean needsKey) {
        long entry = entry(ref);
        long hashOfKey = keyspace.hash(Entry.key(entry), Entry.keyBytes(entry));
        int slot = slotOf(entry);
        // The entries of a dropped slot stay on the list until their memory is reclaimed.
        if (db.find(slot, Entry.key(entry), Entry.keyBytes(entry), hashOfKey) != ref) {
            return null;
        }
        byte[] key = deleteUnasked(db, slot, ref, hashOfKey, needsKey, KeyEvents.EXPIRED);
        stats.expiredKeys++;
        return key == null ? NO_BYTES : key;
    }

    /// Deletes all keys of a slot.
    public void flushSlot(int slot) {
        for (int i = 0; i < keyspace.databases(); i++) {
            Database db = keyspace.database(i);
            dirty += db.slotSize(slot);
            if (isChangeOfInterest()) {
                deleteEach(db, slot);
            } else {
                db.dropSlot(slot);
            }
        }
    }

    /// Takes longer than [Database#dropSlot], but those who wait for changes hear of every key.
    private void deleteEach(Database db, int slot) {
        var refs = IntStream.builder();
        db.forEach(slot, refs::add);
        refs.build()
                .forEach(ref -> {
                    long entry = entry(ref);
                    long hashOfKey = keyspace.hash(Entry.key(entry), Entry.keyBytes(entry));
                    deleteUnasked(db, slot, ref, hashOfKey, true, KeyEvents.DELETED);
                });
    }

    /// Deletes an entry to make room.
    ///
    /// @return its key if `needsKey`, else null
    byte @Nullable [] evict(Database db, int slot, int ref, long hashOfKey, boolean needsKey) {
        byte[] key = deleteUnasked(db, slot, ref, hashOfKey, needsKey, KeyEvents.EVICTED);
        stats.evictedKeys++;
        return key;
    }

    private int slotOf(long entry) {
        return database.slots() == 1 ? 0 : KeySlot.of(Entry.key(entry), Entry.keyBytes(entry));
    }

    /// Notes an access to an entry, even if the client has sent CLIENT NO-TOUCH.
    public void touch(int ref) {
        keyspace.access().touch(entry(ref));
    }

    // Changes

    /// Deletes a key that was looked up.
    public void delete(Args args, int argument, int ref) {
        delete(args, argument, ref, 1);
    }

    /// Same as [#delete(Args, int, int)], but counts as `changes` changes, because the
    /// command has removed the key's elements one by one.
    public void delete(Args args, int argument, int ref, long changes) {
        keyspace.limitGarbage();
        database.delete(args.slot(argument), ref, args.hash(argument));
        changed(database, args, argument, changes);
        if (!event.equals(KeyEvents.DELETED) && !event.equals(KeyEvents.NONE)) {
            tell(KeyEvents.DELETED, args, argument);
        }
    }

    /// Deletes the destination key of a command whose result is empty. As in Redis, the key may even have expired.
    public void deleteTarget(Args args, int argument) {
        int old =
                database.find(
                        args.slot(argument),
                        args.address(argument),
                        args.bytes(argument),
                        args.hash(argument));
        if (old != MISSING) {
            event = KeyEvents.DELETED;
            delete(args, argument, old);
        }
    }

    /// Sets a key to a string value. This replaces an old value of any type, and its expiry unless `keepExpiry`.
    ///
    /// @param ref what a lookup of the key returned
    /// @param expireAtMs Unix time, or [Database#NO_EXPIRY]
    /// @param keepExpiry keep the old expiry and ignore `expireAtMs`
    public void setString(
            Args args,
            int argument,
            int ref,
            long value,
            int valueBytes,
            long expireAtMs,
            boolean keepExpiry) {
        int slot = args.slot(argument);
        long hash = args.hash(argument);
        int target = ref;
        if (target != MISSING && !ValueKind.isString(Entry.kind(entry(target)))) {
            long keptMs =
                    keepExpiry && Entry.expires(entry(target))
                            ? Entry.expireAtMs(entry(target))
                            : Database.NO_EXPIRY;
            int access = Entry.access(entry(target));
            keyspace.limitGarbage();
            database.delete(slot, target, hash);
            target =
                    database.insert(
                            slot,
                            args.address(argument),
                            args.bytes(argument),
                            hash,
                            ValueKind.STRING,
                            valueBytes,
                            keepExpiry ? keptMs : expireAtMs);
            Entry.access(entry(target), access);
        } else if (target == MISSING) {
            target =
                    database.insert(
                            slot,
                            args.address(argument),
                            args.bytes(argument),
                            hash,
                            ValueKind.STRING,
                            valueBytes,
                            expireAtMs);
        } else {
            target = database.resizeValue(slot, target, hash, valueBytes);
            if (!keepExpiry) {
                target = database.setExpiry(slot, target, hash, expireAtMs);
            }
            Entry.kind(entry(target), ValueKind.STRING);
        }
        Memory.copy(value, Entry.value(entry(target)), valueBytes);
        changed(args, argument);
        if (!keepExpiry && expireAtMs != Database.NO_EXPIRY) {
            tell("expire", args, argument);
        }
    }

    /// Notes that the key in this argument has changed: the command will be logged, transactions that watch the key will fail,
    /// and clients that are blocked on it will try again.
    public void changed(Args args, int argument) {
        changed(args, argument, 1);
    }

    /// Same as [#changed(Args, int)], but counts as `changes` changes. Redis counts changed elements, and save points are due
    /// after a number of changes. 0 is for the second key of a command that counts only once.
    public void changed(Args args, int argument, long changes) {
        changed(database, args, argument, changes);
    }

    /// Same as [#changed(Args, int, long)], but for a key of any database.
    public void changed(Database db, Args args, int argument, long changes) {
        dirty += changes;
        if (services.isWritableReplica() && !client.fromPrimary()) {
            replicaKeys.written(db.number(), args.copy(argument));
        }
        if (events.isOn()) {
            tellOfChange(db, args, argument);
        }
        if (!tracking.isEmpty()) {
            tracking.changed(args.copy(argument), client.tracker(), client.isScript());
        }
        KeyChanges listener = keyChanges;
        if (listener != null) {
            copyIsOld(listener, db, args, argument);
        }
        if (!watches.isEmpty()) {
            boolean exists =
                    db.find(
                                    args.slot(argument),
                                    args.address(argument),
                                    args.bytes(argument),
                                    args.hash(argument))
                            != MISSING;
            watches.changed(db.number(), args.copy(argument), exists);
        }
        wake(db, args, argument);
    }

    /// Lets clients that are blocked on this key try again, although nothing has changed for transactions that watch it.
    public void wake(Args args, int argument) {
        wake(database, args, argument);
    }

    private void wake(Database db, Args args, int argument) {
        if (!blockedKeys.isEmpty()) {
            blockedKeys.changed(db.number(), args.copy(argument));
        }
    }

    /// Cleans up after a client that has disconnected or sent RESET: ends its watches, its MONITOR, its transaction and its
    /// subscriptions.
    public void clientGone(Client gone) {
        watches.unwatch(gone);
        monitors.remove(gone);
        gone.transaction().close();
        stopTracking(gone);
        if (gone.hasSubscriber()) {
            services.pubSub().remove(gone.subscriber());
        }
    }

    /// {@return whether a key exists, expired or not}
    public boolean exists(Database db, byte[] name) {
        return findByName(db, name) != MISSING;
    }

    /// {@return whether a key exists but has expired}
    public boolean isExpired(Database db, byte[] name) {
        int ref = findByName(db, name);
        return ref != MISSING && isExpired(ref);
    }

    /// {@return the entry of a key, expired or not, or [#MISSING]}
    public int findByName(Database db, byte[] name) {
        return NativeCopy.with(
                name,
                address ->
                        db.find(
                                database.slots() == 1 ? 0 : KeySlot.of(address, name.length),
                                address,
                                name.length,
                                keyspace.hash(address, name.length)));
    }

    /// Notes a change that is not about a key in the arguments.
    public void changed() {
        changed(1);
    }

    /// Same as [#changed()], but counts as `changes` changes.
    public void changed(long changes) {
        dirty += changes;
        changedUnnamed = true;
    }

    /// {@return a copy of bytes in native memory}
    public static byte[] copy(long address, int bytes) {
        HeapRoom.require(bytes);
        byte[] copy = new byte[bytes];
        Memory.copyOut(address, copy, 0, bytes);
        return copy;
    }
}
