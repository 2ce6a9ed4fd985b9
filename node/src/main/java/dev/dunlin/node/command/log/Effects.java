// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.log;

import dev.dunlin.base.HeapBudget;
import dev.dunlin.node.command.args.Args;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What is logged for a command: usually the command itself, sometimes a deterministic form of it.
///
/// `SETEX k 10 v` depends on when it runs, so the log gets `SET k v PXAT <time>` instead. A handler asks for this with
/// [#rewrite] or [#instead]. The rewritten commands are the same as in Redis, so that Redis replicas understand them.
///
/// A handler cannot choose how its effects are grouped. All effects of a data command are one unit (ADR 49).
///
/// Thread: owned by the node's loop.
public final class Effects {
    private static final int OF_CLIENT = -1;

    /// The header of an array, and a reference to it.
    private static final int WORD_BYTES = 32;

    /// A command for the log.
    ///
    /// @param database the database in which it runs, or `OF_CLIENT` for that of the client whose command has this effect
    private record Effect(int database, byte[][] command) {}

    private final List<Effect> effects = new ArrayList<>();

    /// What `effects` takes of the Java heap.
    private long heapBytes;

    /// Effects that come before those in `effects`, with their databases as tags. One command may have millions, as SPOP does.
    private final CommandQueue earlier = new CommandQueue();

    /// They take turns, because a [LogUnit] holds its first effect until it has the second.
    private final LoggedForm[] forms = {new LoggedForm(), new LoggedForm()};

    private int nextForm;
    private boolean usesNextForm;
    private @Nullable Args form;
    private boolean own;
    private boolean replaced;
    private boolean withheld;
    private boolean rewritten;
    private boolean message;
    private boolean listening;

    /// {@return whether the log has a reader; if not, handlers need not build rewrites}
    public boolean listening() {
        return listening;
    }

    public void listening(boolean on) {
        listening = on;
    }

    /// Logs `command` in place of the command that ran. Further calls add further commands.
    public void instead(byte[]... command) {
        replaced = true;
        rewritten = true;
        if (listening && !withheld) {
            add(OF_CLIENT, command);
        }
    }

    /// Logs `command` as a part of the command that ran, before it.
    public void first(byte[]... command) {
        if (listening && !withheld) {
            add(OF_CLIENT, command);
        }
    }

    /// Logs the command that ran with other arguments, which may be too long for the Java heap; see `CommandRunner.keepArguments`.
    public void inFormOf(Args other) {
        form = other;
    }

    /// {@return an empty command, which is logged in place of the one that ran if that has changed something}
    public LoggedForm rewrite() {
        rewritten = true;
        usesNextForm = true;
        forms[nextForm].clear();
        return forms[nextForm];
    }

    /// {@return what stands for the command that ran} The caller must add it to the unit.
    ///
    /// @param spare may be bound to it
    public Args takeForm(Args ran, Args spare) {
        if (usesNextForm) {
            LoggedForm taken = forms[nextForm];
            nextForm ^= 1;
            return taken.bind(spare);
        }
        return form == null ? ran : form;
    }

    /// Does not log the command that ran, although it has changed something.
    public void none() {
        replaced = true;
    }

    /// Takes back what [#instead] and [#first] have added.
    ///
    /// @return false if that was too much; then nothing has changed
    public boolean discardOwn() {
        if (earlier.size() > 0) {
            return false;
        }
        effects.removeIf(effect -> effect.database == OF_CLIENT);
        own = false;
        // [#clear] skips an empty list.
        heapBytes = effects.isEmpty() ? 0 : heapBytes;
        return true;
    }

    /// Keeps the next command out of the log, in any form. What it deletes because of a TTL is still logged, because replicas never
    /// delete that themselves.
    public void withhold() {
        withheld = true;
        replaced = true;
    }

    /// Logs `command` before the command that ran, for example the deletion of an expired key that the command has found.
    ///
    /// @param database the database in which it runs; for COPY and MOVE it may differ from the client's
    public void before(int database, byte[]... command) {
        if (listening) {
            add(database, command);
        }
    }

    private void add(int database, byte[][] command) {
        if (heapBytes > HeapBudget.UNCHECKED_BYTES) {
            effects.forEach(effect -> earlier.add(effect.database, effect.command));
            effects.clear();
            heapBytes = 0;
        }
        effects.add(new Effect(database, command));
        own |= database == OF_CLIENT;
        for (byte[] word : command) {
            heapBytes += WORD_BYTES + word.length;
        }
    }

    /// Sends the command that ran to replicas, although it has changed nothing: PUBLISH reaches their subscribers that way. The
    /// append-only file does not get it.
    public void message() {
        message = true;
    }

    public boolean isMessage() {
        return message && !withheld;
    }

    /// {@return whether the handler has called [#instead] or [#rewrite]}
    public boolean isRewritten() {
        return rewritten;
    }

    /// {@return whether the command itself will not be logged}
    public boolean isReplaced() {
        return replaced;
    }

    /// {@return whether nothing is to be logged in addition to the command that ran, or in its place}
    public boolean isEmpty() {
        return effects.isEmpty();
    }

    /// {@return whether [#instead] or [#first] has added a command}
    public boolean hasOwn() {
        return own;
    }

    /// Writes the effects in their order.
    ///
    /// @param unit gets them, unless they are `alone`
    /// @param alone whether each goes to `log` on its own
    /// @param clientsDatabase the database of the client whose command has these effects
    /// @param spare may be bound to other commands
    public void writeTo(
            LogUnit unit, WriteLog log, boolean alone, int clientsDatabase, Args spare) {
        if (earlier.size() > 0) {
            // At least one more follows, so the unit does not hold on to this memory.
            for (var cursor = earlier.cursor(); cursor.next(spare); ) {
                int database = cursor.tag() == OF_CLIENT ? clientsDatabase : cursor.tag();
                if (alone) {
                    log.append(database, spare);
                } else {
                    unit.add(database, spare);
                }
            }
        }
        for (int i = 0; i < effects.size(); i++) {
            Effect effect = effects.get(i);
            int database = effect.database == OF_CLIENT ? clientsDatabase : effect.database;
            if (alone) {
                log.append(database, effect.command);
            } else {
                unit.add(database, effect.command);
            }
        }
    }

    public void clear() {
        if (!effects.isEmpty()) {
            effects.clear();
            earlier.clear();
            heapBytes = 0;
            own = false;
        }
        form = null;
        usesNextForm = false;
        replaced = false;
        withheld = false;
        rewritten = false;
        message = false;
    }
}
