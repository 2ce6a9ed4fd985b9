// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import dev.dunlin.formats.rdb.RdbEncoder;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.command.access.AccessControl;
import dev.dunlin.node.command.access.CommandAudit;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.command.blocking.KeyWaiters;
import dev.dunlin.node.command.blocking.QueuedCommand;
import dev.dunlin.node.command.events.KeyEvents;
import dev.dunlin.node.command.link.ClientLink;
import dev.dunlin.node.command.link.CloseReason;
import dev.dunlin.node.command.link.PortKind;
import dev.dunlin.node.command.log.Effects;
import dev.dunlin.node.command.observe.Monitors;
import dev.dunlin.node.command.services.BusyScript;
import dev.dunlin.node.command.services.CurrentCall;
import dev.dunlin.node.command.services.NodeServices;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.session.ExpiryHolds;
import dev.dunlin.node.command.stats.KeyspaceStats;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.observe.KeySizeScan;
import dev.dunlin.node.pubsub.PubSub;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.value.Values;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// What a handler works with: the client that sent the command, its database, the time, and the methods that look up and change keys.
///
/// One context serves all commands of a node, one after the other. [KeyFinder] has the expiry rules of lookups. [ChangeListeners] passes
/// each change on.
///
/// Thread: owned by the node's loop.
public final class CommandContext implements CurrentCall {
    /// What a lookup returns when there is no such key.
    public static final int MISSING = Allocator.NULL;

    public static final byte[] DEL = "DEL".getBytes(StandardCharsets.UTF_8);

    private static final int SHORT_NAME_BYTES = 1024;
    private static final RespError LOG_TOO_LONG =
            RespError.of(
                    "ERR the names in this command are too long to be replicated for so many elements; use a smaller count");

    private final Keyspace keyspace;
    private final NodeServices services;
    private final AccessControl access;
    private final CommandAudit audit = new CommandAudit(this);
    private final KeyspaceStats stats;
    private final KeyFinder finder;
    private final ChangeListeners listeners;
    private final ShownWrites shownWrites;
    private final ImplicitDeletes deletes;
    private final BusyScript busyScript = new BusyScript();
    private final Monitors monitors;
    private final ExpiryHolds expiryHolds = new ExpiryHolds();
    private final Effects effects = new Effects();
    private final RandomGenerator random = new SplittableRandom();
    private final Values values;
    private final KeySizeScan keySizes;
    private final Args spareArgs;
    private final ReplicaKeys replicaKeys;

    /// [Settings#changes] when the limits of `values` were last set.
    private int settingsSeen = -1;

    /// For payloads of DUMP. It is kept because its memory is large compared with a small value.
    private @Nullable RdbEncoder encoder;

    private @Nullable CommandRunner runner;
    private Client client;
    private Database database;
    private long unixMs;

    /// Changes since the node's start. A data command that has raised this number is logged.
    private long dirty;

    /// The part of [Keyspace#changes] that has deleted expired keys and fields during lookups.
    private long expiryChanges;

    /// Whether the running command is one that changes data.
    private boolean writing;

    private CommandContext(Keyspace keyspace, NodeServices services, Client nobody) {
        this.keyspace = keyspace;
        this.services = services;
        this.access = new AccessControl(this, audit, keyspace.databases());
        this.stats = services.stats();
        this.client = nobody;
        this.database = keyspace.database(0);
        this.values = new Values(keyspace);
        this.keySizes = new KeySizeScan(keyspace, values);
        this.spareArgs = new Args(keyspace.index(), services.clusterEnabled());

        this.monitors = new Monitors(services.pubSub());
        this.replicaKeys = new ReplicaKeys(this, System::nanoTime, services.heap().open());
        this.listeners = new ChangeListeners(this);
        this.shownWrites = new ShownWrites(listeners.uncommittedKeys(), spareArgs);
        this.deletes = new ImplicitDeletes(this, listeners);
        this.finder = new KeyFinder(this);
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

    /// {@return what makes the records of the audit log}
    public CommandAudit audit() {
        return audit;
    }

    /// {@return whether the running command is part of a transaction}
    public boolean inTransaction() {
        return client.transaction().isOpen();
    }

    /// {@return an encoder for values that are sent to clients and other nodes}
    public RdbEncoder encoder() {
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
    public ReplicaKeys replicaKeys() {
        return replicaKeys;
    }

    /// Called before a command runs.
    void starting(Command command) {
        writing = command.has(Flag.WRITE);
        listeners.starting(command);
    }

    /// {@return whether the running command is one that changes data}
    boolean isWriting() {
        return writing;
    }

    /// Names the event of the changes that follow, if it is not the usual one of the running command. An empty name is for changes
    /// that are part of another one.
    public void event(String name) {
        listeners.event(name);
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

    public AccessControl access() {
        return access;
    }

    /// Closes a connection. The client whose command is running still gets its reply.
    public void disconnect(Client other) {
        if (other.equals(client) && runner().isRunning()) {
            other.closeAfterReplies();
        } else {
            other.link().close(CloseReason.KILLED);
        }
    }

    @Override
    public NodeServices services() {
        return services;
    }

    @Override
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

    @Override
    public long unixMs() {
        return unixMs;
    }

    @Override
    public long steadyMs() {
        return services.steadyMs();
    }

    @Override
    public void pauseTiming() {
        runner().timing().pause(unixMs);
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
                    (double) commands * nameBytes <= services.bufferShares().requestBytes(),
                    LOG_TOO_LONG);
            HeapRoom.require(3 * nameBytes);
        }
    }

    /// {@return whether the running command may block its client; if not, it must answer as if the timeout had passed}
    public boolean mayBlock() {
        return !inTransaction() && !client.fromPrimary() && !client.isScript();
    }

    /// Blocks the client. Its command runs again after one of the keys in `wish` has changed. Allowed only if [#mayBlock].
    public void block(Args args, KeyWaiters.Wish wish) {
        listeners.blockedKeys().await(client, QueuedCommand.copyOf(running(), args), wish);
    }

    /// Same as [#block(Args, KeyWaiters.Wish)], but the command that runs again is `command`. It is the client's command without
    /// arguments that depend on the time of the call, such as the id `$` of XREAD.
    public void block(byte[][] command, KeyWaiters.Wish wish) {
        listeners.blockedKeys().await(client, QueuedCommand.copyOf(running(), command), wish);
    }

    private Command running() {
        return Objects.requireNonNull(client.lastCommand());
    }

    /// {@return whether it is a node of a cluster without numbered databases, as all are in Redis}
    public boolean hasOnlyDatabaseOfCluster() {
        return services.clusterEnabled() && keyspace.databases() == 1;
    }

    /// {@return whether this node of a cluster treats its keys as a standalone server does} It needs a primary port for that, and a shard
    /// that has all slots. That ends as soon as a slot begins to migrate.
    public boolean isUnsharded() {
        ClusterMember member = services.cluster();
        return member != null
                && member.isUnsharded()
                && keyspace.moving().slots().isEmpty()
                && keyspace.openSlots().isEmpty();
    }

    /// Asks whether the running command may do what needs all slots on one node. If so, it counts as a command over several slots.
    public boolean claimAllSlots() {
        if (!services.clusterEnabled() || client.fromPrimary()) {
            return true;
        }
        boolean unsharded = isUnsharded();
        if (unsharded) {
            client.crossedSlots();
        }
        return unsharded;
    }

    /// {@return the subscriptions that a client takes part in} Clients of the Sentinel port must not see the messages of applications.
    public PubSub pubSubOf(Client subscriber) {
        return subscriber.port() == PortKind.SENTINEL
                ? services.sentinel().subscriptions(subscriber.link().usesTls())
                : services.pubSub();
    }

    public KeySizeScan keySizes() {
        return keySizes;
    }

    public KeyFinder finder() {
        return finder;
    }

    public ChangeListeners listeners() {
        return listeners;
    }

    public ShownWrites shownWrites() {
        return shownWrites;
    }

    public ImplicitDeletes deletes() {
        return deletes;
    }

    public BusyScript busyScript() {
        return busyScript;
    }

    public Monitors monitors() {
        return monitors;
    }

    public ExpiryHolds expiryHolds() {
        return expiryHolds;
    }

    public long dirty() {
        return dirty;
    }

    /// {@return a number that rises when a command begins to change something} The deletion of what it has found expired does not count,
    /// because the command can run again after that.
    public long changesOfCommands() {
        return keyspace.changes() - expiryChanges + dirty;
    }

    /// Notes that a lookup has deleted something expired.
    ///
    /// @param changesBefore [Keyspace#changes] before that
    void expiredSince(long changesBefore) {
        expiryChanges += keyspace.changes() - changesBefore;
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
        int ref = finder.find(database, args, argument);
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
        int ref = finder.find(database, args, argument);
        if (ref == MISSING) {
            missed(args, argument);
        } else {
            stats.keyspaceHits++;
        }
        return ref;
    }

    private void missed(Args args, int argument) {
        stats.keyspaceMisses++;
        listeners.emitMiss(args, argument);
    }

    /// {@return the entry of a key that will be changed, or [#MISSING]}
    public int write(Args args, int argument) {
        return write(database, args, argument);
    }

    /// {@return the entry of a key of any database that will be changed, or [#MISSING]}
    public int write(Database db, Args args, int argument) {
        int ref = finder.find(db, args, argument);
        if (ref != MISSING && !client.noTouch()) {
            touch(ref);
        }
        listeners.lookedUp(argument, ref);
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
        listeners.emitDeleted(args, argument);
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
            event(KeyEvents.DELETED);
            delete(args, argument, old);
        }
    }

    /// Notes that the key in this argument has changed: the command will be logged, and the [ChangeListeners] are notified.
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
        if (keyspace.access().isByChange()) {
            int ref =
                    db.find(
                            args.slot(argument),
                            args.address(argument),
                            args.bytes(argument),
                            args.hash(argument));
            if (ref != MISSING) {
                keyspace.access().changed(entry(ref));
            }
        }
        listeners.changed(db, args, argument);
    }

    /// Cleans up after a client that has disconnected or sent RESET: ends its watches, its MONITOR, its transaction and its
    /// subscriptions.
    public void clientGone(Client gone) {
        listeners.watches().unwatch(gone);
        monitors.remove(gone);
        expiryHolds.remove(gone);
        gone.transaction().close();
        listeners.stopTracking(gone);
        if (gone.hasSubscriber()) {
            pubSubOf(gone).remove(gone.subscriber());
        }
    }

    /// Notes a change that is not about a key in the arguments.
    public void changed() {
        changed(1);
    }

    /// Same as [#changed()], but counts as `changes` changes.
    public void changed(long changes) {
        dirty += changes;
        listeners.changedUnnamed();
    }

    /// Counts changes of which the caller has notified the listeners itself.
    public void countChanges(long changes) {
        dirty += changes;
    }
}
