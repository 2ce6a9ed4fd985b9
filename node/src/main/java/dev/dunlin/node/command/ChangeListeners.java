// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import dev.dunlin.base.HeapBudget;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.args.NativeCopy;
import dev.dunlin.node.command.blocking.KeyWaiters;
import dev.dunlin.node.command.events.KeyEvents;
import dev.dunlin.node.command.services.KeyChangeListener;
import dev.dunlin.node.command.services.NodeServices;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.session.Watches;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.lossless.UncommittedKeys;
import dev.dunlin.node.tracking.Tracker;
import dev.dunlin.node.tracking.Tracking;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.ValueType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The one list of everything that is notified when a key changes. The listeners are notified in this order:
///
/// 1. keyspace notifications ([KeyEvents]);
/// 2. client-side caches ([Tracking]);
/// 3. slot migrations that are copying the key ([KeyChangeListener]);
/// 4. transactions that watch the key ([Watches]);
/// 5. clients that are blocked on the key ([KeyWaiters]);
/// 6. a lossless primary's record of uncommitted keys ([UncommittedKeys]).
///
/// The listeners are fields and not a collection. So a write without listeners costs one test for
/// each, with no virtual call and no copy of the key. A new listener is added to [#isAnyActive],
/// [#changed], [#changedImplicitly] and [#emptied].
///
/// Thread: owned by the node's loop.
public final class ChangeListeners {
    private final CommandContext ctx;
    private final KeyEvents events;
    private final Tracking tracking;

    /// Null while no slot migration is copying keys.
    private @Nullable KeyChangeListener migration;

    private final Watches watches = new Watches();
    private final KeyWaiters blockedKeys;
    private final UncommittedKeys uncommitted = new UncommittedKeys();

    /// The keyspace event of the running command's next changes.
    private String event = KeyEvents.NONE;

    /// Whether the running command emits `keymiss` for keys that it does not find.
    private boolean emitsMisses;

    /// How many keys the client's database had at the last event. A higher count means that a key is new.
    private long keysBefore;

    /// The hash fields that the running command has changed; empty unless subkey notifications are on.
    private List<byte[]> subkeys = List.of();

    /// The argument with the key that the running command has last looked up for writing, if that key existed; else 0.
    private int existingKey;

    /// The type that this key had.
    private String existingType = "";

    /// Whether the running command has changed something without naming the key.
    private boolean changedUnnamed;

    ChangeListeners(CommandContext ctx) {
        NodeServices services = ctx.services();
        this.ctx = ctx;
        this.tracking = services.tracking();
        this.events =
                new KeyEvents(
                        services.pubSub(),
                        services.settings(),
                        () -> services.heldSlots().current().slots());
        this.blockedKeys =
                new KeyWaiters(
                        services, new Args(ctx.keyspace().index(), services.clusterEnabled()));
    }

    // Changes

    /// {@return whether any listener wants to know which keys change}
    boolean isAnyActive() {
        return uncommitted.isOn() || needEachKey();
    }

    /// {@return whether any listener needs the name of each key when many change at once}
    boolean needEachKey() {
        return events.isOn()
                || !tracking.isEmpty()
                || migration != null
                || !watches.isEmpty()
                || !blockedKeys.isEmpty();
    }

    /// The running command has changed the key in this argument.
    void changed(Database db, Args args, int argument) {
        if (events.isOn()) {
            emitChange(db, args, argument);
        }
        if (!tracking.isEmpty()) {
            Client client = ctx.client();
            tracking.changed(db.number(), args.copy(argument), client.tracker(), client.isScript());
        }
        KeyChangeListener copying = migration;
        if (copying != null) {
            notifyMigration(copying, db, args, argument);
        }
        if (!watches.isEmpty()) {
            boolean exists =
                    db.find(
                                    args.slot(argument),
                                    args.address(argument),
                                    args.bytes(argument),
                                    args.hash(argument))
                            != CommandContext.MISSING;
            watches.changed(db.number(), args.copy(argument), exists);
        }
        wake(db, args, argument);
        if (uncommitted.isOn()) {
            uncommitted.add(args.hash(argument));
        }
    }

    /// A key was deleted that the running command has not named, for example because it expired.
    ///
    /// @param why the keyspace event
    void deletedImplicitly(Database db, byte[] key, String why) {
        if (events.isOn()) {
            emit(why, db, key);
            keysBefore = ctx.database().size();
        }
        changedImplicitly(db.number(), key, false);
    }

    /// A key has changed without a command that names it. The caller has emitted the keyspace events.
    ///
    /// @param exists whether the key still exists
    void changedImplicitly(int database, byte[] key, boolean exists) {
        invalidateCopies(database, key);
        if (!watches.isEmpty()) {
            watches.changed(database, key, exists);
        }
        if (!blockedKeys.isEmpty()) {
            blockedKeys.changed(database, key);
        }
    }

    /// Notifies only the listeners that keep a copy of the key: client-side caches and slot migrations.
    public void invalidateCopies(int database, byte[] key) {
        if (!tracking.isEmpty()) {
            tracking.changed(database, key);
        }
        KeyChangeListener copying = migration;
        if (copying != null && copying.concerns(Slot.ofKey(key))) {
            copying.changed(database, key);
        }
        if (uncommitted.isOn()) {
            NativeCopy.run(
                    key, address -> uncommitted.add(ctx.keyspace().hash(address, key.length)));
        }
    }

    /// Databases have been emptied. The caller notifies [#watches] and [#blockedKeys] for each database.
    public void emptied() {
        uncommitted.addAll();
        tracking.flushed();
        KeyChangeListener copying = migration;
        if (copying != null) {
            copying.emptied();
        }
        if (ctx.services().clusterEnabled()) {
            ctx.services().slotMigrations().emptied();
        }
    }

    /// Lets clients that are blocked on this key try again, although nothing has changed for transactions that watch it.
    public void wake(Args args, int argument) {
        wake(ctx.database(), args, argument);
    }

    private void wake(Database db, Args args, int argument) {
        if (!blockedKeys.isEmpty()) {
            blockedKeys.changed(db.number(), args.copy(argument));
        }
    }

    private static void notifyMigration(
            KeyChangeListener copying, Database db, Args args, int argument) {
        if (copying.concerns(args.slot(argument))) {
            copying.changed(db.number(), args.copy(argument));
        }
    }

    // The running command

    void starting(Command command) {
        event = command.event();
        if (events.isOn()) {
            keysBefore = ctx.database().size();
            emitsMisses = !command.has(Flag.SKIP_KEYMISS);
            existingKey = 0;
            subkeys = List.of();
        }
    }

    /// The running command has changed a value without notifying the listeners, as XACK does.
    void changedUnnamed() {
        changedUnnamed = true;
    }

    /// Called after a command has run. An unnamed change does not fail a transaction, but a slot migration must copy the key again.
    void ended(Command command, Args args) {
        KeyChangeListener copying = migration;
        if (copying != null && changedUnnamed) {
            command.forEachKey(args, key -> notifyMigration(copying, ctx.database(), args, key));
        }
        if (changedUnnamed && uncommitted.isOn()) {
            if (command.hasKeys()) {
                command.forEachKey(args, key -> uncommitted.add(args.hash(key)));
            } else {
                uncommitted.addAll();
            }
        }
        changedUnnamed = false;
        if (events.isOn()) {
            subkeys = List.of();
        }
    }

    // Keyspace events

    /// See [CommandContext#event].
    void event(String name) {
        event = name;
    }

    /// Emits an event for the key in this argument, in addition to the one that [CommandContext#changed] emits.
    public void emit(String name, Args args, int argument) {
        if (events.isOn()) {
            tell(name, ctx.database(), args, argument);
        }
    }

    /// Emits an event for a key of any database that is not in the arguments.
    void emit(String name, Database db, byte[] key) {
        emit(name, db, key, List.of());
    }

    /// Same, for an event about these fields of a hash.
    void emit(String name, Database db, byte[] key, List<byte[]> fields) {
        if (events.tells(name)) {
            NativeCopy.run(key, address -> events.tell(name, db, address, key.length, fields));
        }
    }

    /// Notes that the running command changes the hash field in this argument. Its events of class `h` name all such fields.
    public void subkey(Args args, int argument) {
        if (events.tellsSubkeys()) {
            if (subkeys.isEmpty()) {
                subkeys = new ArrayList<>();
            }
            subkeys.add(args.copy(argument));
        }
    }

    boolean copiesSubkeys() {
        return events.tellsSubkeys();
    }

    /// The running command has looked up a key to change it. If its event replaces the whole value,
    /// `overwritten` and `type_changed` follow from this, without any code in the handler.
    void lookedUp(int argument, int ref) {
        if (events.tellsOverwrites()) {
            boolean exists = ref != CommandContext.MISSING;
            existingKey = exists ? argument : 0;
            existingType = exists ? ValueType.typeName(ctx.entry(ref)) : "";
        }
    }

    /// Emits `new` even when the key count is unchanged, because the key has replaced another one.
    public void emitNew(Database db, Args args, int argument) {
        if (events.isOn()) {
            tell(KeyEvents.NEW, db, args, argument);
            keysBefore = ctx.database().size();
        }
    }

    /// Emits `del` for a key that the running command has deleted, unless the command's own event was `del` or none.
    void emitDeleted(Args args, int argument) {
        if (!event.equals(KeyEvents.DELETED) && !event.equals(KeyEvents.NONE)) {
            emit(KeyEvents.DELETED, args, argument);
        }
    }

    void emitMiss(Args args, int argument) {
        if (emitsMisses) {
            emit(KeyEvents.MISSED, args, argument);
        }
    }

    private void emitChange(Database db, Args args, int argument) {
        if (db == ctx.database()) {
            if (db.size() > keysBefore) {
                tell(KeyEvents.NEW, db, args, argument);
            }
            keysBefore = db.size();
        }
        boolean existed = argument == existingKey;
        if (existed && KeyEvents.followsOverwrite(event)) {
            emitOverwrite(db, args, argument);
        }
        tell(event, db, args, argument);
        if (existed && KeyEvents.precedesOverwrite(event)) {
            emitOverwrite(db, args, argument);
        }
    }

    private void emitOverwrite(Database db, Args args, int argument) {
        tell(KeyEvents.OVERWRITTEN, db, args, argument);
        int ref =
                db.find(
                        args.slot(argument),
                        args.address(argument),
                        args.bytes(argument),
                        args.hash(argument));
        if (ref != CommandContext.MISSING
                && !ValueType.typeName(ctx.entry(ref)).equals(existingType)) {
            tell(KeyEvents.TYPE_CHANGED, db, args, argument);
        }
    }

    private void tell(String name, Database db, Args args, int argument) {
        events.tell(name, db, args.address(argument), args.bytes(argument), subkeys);
    }

    // Registration

    public Watches watches() {
        return watches;
    }

    public UncommittedKeys uncommittedKeys() {
        return uncommitted;
    }

    public KeyWaiters blockedKeys() {
        return blockedKeys;
    }

    /// Sets the slot migration that is notified from now on, or null.
    public void migration(@Nullable KeyChangeListener copying) {
        migration = copying;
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
        Tracker tracker = ctx.client().tracker();
        // The keys of a script are remembered by the commands that it calls.
        if (tracker != null
                && command.has(Flag.READONLY)
                && !ctx.client().runsScripts(command)
                && tracker.remembers()) {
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
}
