// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.hash;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.FieldExpiry;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.log.Effects;
import dev.dunlin.store.value.collection.HashValue;
import java.util.ArrayList;
import java.util.List;

/// Changes the field TTLs of a hash for one command, and logs the outcome: absolute expiry times,
/// and HDEL for fields that were deleted.
///
/// Thread: the node's loop; one object per command.
final class FieldChanges {
    static final byte[] HPEXPIREAT = "HPEXPIREAT".getBytes(UTF_8);
    private static final byte[] HPERSIST = "HPERSIST".getBytes(UTF_8);

    private final CommandContext ctx;
    private final Args args;
    private final HashValue hash;
    private int changes;
    private String event = "";

    /// The names of the fields, if the command is logged.
    private final List<byte[]> timed = new ArrayList<>();

    private final List<byte[]> persistent = new ArrayList<>();
    private final List<byte[]> deleted = new ArrayList<>();

    FieldChanges(CommandContext ctx, Args args, HashValue hash) {
        this.ctx = ctx;
        this.args = args;
        this.hash = hash;
    }

    /// Gives an existing field an expiry time. A time in the past deletes the field.
    ///
    /// @return whether it was deleted
    boolean expire(int field, long atMs) {
        if (ctx.finder().expiresAtOnce(atMs)) {
            delete(field);
            return true;
        }
        // A replica may receive an expiry time far in the past, and waits for its primary to delete
        // the field. The time must not be stored as 0, which means no expiry.
        hash.expire(args.address(field), args.bytes(field), Math.max(1, atMs));
        note("hexpire", timed, field);
        return false;
    }

    void persist(int field) {
        hash.expire(args.address(field), args.bytes(field), HashValue.NO_TIME);
        note("hpersist", persistent, field);
    }

    void delete(int field) {
        if (hash.remove(args.address(field), args.bytes(field))) {
            note("hdel", deleted, field);
        }
    }

    /// @param change is the same for all fields of a command
    private void note(String change, List<byte[]> changed, int field) {
        event = change;
        changes++;
        if (ctx.effects().listening()) {
            changed.add(args.copy(field));
        }
        ctx.listeners().subkey(args, field);
    }

    /// Records the changes, and deletes the hash if no field is left.
    ///
    /// @param atMs the expiry time that was set
    void end(long atMs) {

        if (changes == 0) {
            return;
        }
        ctx.event(event);
        if (hash.count() == 0) {
            ctx.delete(args, 1, hash.ref(), changes);
        } else {
            ctx.changed(args, 1, changes);
        }
        Effects effects = ctx.effects();
        effects.none();
        if (!effects.listening()) {
            return;
        }
        byte[] key = args.copy(1);
        if (!timed.isEmpty()) {
            effects.instead(FieldArgs.command(HPEXPIREAT, key, timed, FieldArgs.text(atMs)));
        }
        if (!persistent.isEmpty()) {
            effects.instead(FieldArgs.command(HPERSIST, key, persistent));
        }
        if (!deleted.isEmpty()) {
            var command = new ArrayList<byte[]>(List.of(FieldExpiry.HDEL, key));
            command.addAll(deleted);
            effects.instead(command.toArray(new byte[0][]));
        }
    }
}
