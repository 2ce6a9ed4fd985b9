// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.session;

import dev.dunlin.base.HeapBudget;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.log.CommandQueue;
import dev.dunlin.node.command.table.Command;
import java.util.ArrayList;
import java.util.List;

/// The transaction of one client: the commands queued since MULTI, and whether a key that it watches has changed.
///
/// Thread: owned by the node's loop.
public final class Transaction {
    /// The tag of each command is its position in `commands`.
    private final CommandQueue queue = new CommandQueue();

    /// Each command that is queued, once.
    private final List<Command> commands = new ArrayList<>(0);

    /// See [#commandsForGuards].
    private List<Command> forGuards = commands;

    private boolean hasCallFlags;

    /// Most arguments of any queued command.
    private int argumentsMax;

    /// Whether EXEC is reading the queue.
    private boolean running;

    private long queuedBytes;

    /// The database of the last SELECT that is queued, or -1.
    private int selected = -1;

    private boolean open;
    private boolean broken;
    private boolean watchedKeyChanged;

    /// {@return whether the client has sent MULTI, but not yet EXEC or DISCARD}
    public boolean isOpen() {
        return open;
    }

    public int size() {
        return queue.size();
    }

    /// {@return whether a command could not be queued, so that EXEC must fail}
    public boolean isBroken() {
        return broken;
    }

    /// {@return whether a watched key changed, so that EXEC answers nil}
    public boolean watchedKeyChanged() {
        return watchedKeyChanged;
    }

    /// {@return total bytes of the arguments of all queued commands}
    public long queuedBytes() {
        return queuedBytes;
    }

    public void open() {
        open = true;
    }

    /// @param database -1 if the SELECT will fail
    public void selects(int database) {
        selected = database < 0 ? selected : database;
    }

    /// {@return the database in which the next command that is queued will run}
    public int database(int current) {
        return selected < 0 ? current : selected;
    }

    public void markBroken() {
        broken = true;
        selected = -1;
    }

    /// Frees the commands of a transaction that will not run.
    public void dropQueue() {
        queue.clear();
    }

    public void markWatchedKeyChanged() {
        watchedKeyChanged = true;
    }

    /// {@return how much native memory the queued commands take}
    public long memoryBytes() {
        return queue.memoryBytes();
    }

    /// {@return the part of [#memoryBytes] that holds commands} Only that is copied when they run.
    public long usedBytes() {
        return queue.usedBytes();
    }

    /// {@return by how much [#add] would raise [#usedBytes]}
    public int commandBytes(Args args) {
        return broken || watchedKeyChanged ? 0 : CommandQueue.commandBytes(args);
    }

    /// See [CommandQueue#growthBytes].
    public int growthBytes(int commandBytes) {
        return queue.growthBytes(commandBytes);
    }

    /// {@return a number that is the same for transactions of the same commands, and of about the same length}
    public long shape() {
        return 31L * commands.hashCode() + Integer.highestOneBit(size());
    }

    /// {@return how often the queued bytes exist at the end of EXEC} They are in the queue, in the data, and maybe in the log.
    public static int copies(boolean isLogged) {
        return isLogged ? 3 : 2;
    }

    /// {@return the Java heap that it takes to go through the queue}
    public long heapBytesToRead() {
        return 2L * argumentsMax * (Long.BYTES + Integer.BYTES);
    }

    /// {@return each command that is queued, once}
    List<Command> commands() {
        return commands;
    }

    /// {@return the queued commands as `Guards` judge them; see [#readScriptFlags]}
    public List<Command> commandsForGuards() {
        return forGuards;
    }

    /// Looks up the flags of the queued scripts. EXEC does so at each try, because a function may be replaced while it is queued.
    ///
    /// @param spare is bound to each queued command in turn
    public void readScriptFlags(Args spare) {
        forGuards = commands;
        if (!hasCallFlags || !HeapBudget.hasRoom(heapBytesToRead())) {
            return;
        }
        forGuards = new ArrayList<>();
        for (var cursor = cursor(); cursor.next(spare); ) {
            Command row = commandAt(cursor).forGuards(spare);
            if (!forGuards.contains(row)) {
                forGuards.add(row);
            }
        }
    }

    /// {@return a position before the first queued command; see [#commandAt]}
    public CommandQueue.Cursor cursor() {
        return queue.cursor();
    }

    public Command commandAt(CommandQueue.Cursor cursor) {
        return commands.get(cursor.tag());
    }

    /// While EXEC runs, [#close] does nothing: the client may be disconnected in the middle of a long script.
    public void running(boolean yes) {
        running = yes;
    }

    /// Copies a command to the end of the queue, unless it is known already that none will run.
    ///
    /// A client that sends on regardless must hear from EXEC why the transaction failed, and not that its keys are in several slots.
    public void add(Command command, Args args) {
        if (broken || watchedKeyChanged) {
            return;
        }
        if (!commands.contains(command)) {
            commands.add(command);
            hasCallFlags |= command.hasCallFlags();
        }
        queuedBytes += queue.add(commands.indexOf(command), args);
        argumentsMax = Math.max(argumentsMax, args.count());
    }

    /// Ends the transaction; watches end separately.
    public void close() {
        if (running) {
            return;
        }
        commands.clear();
        forGuards = commands;
        hasCallFlags = false;
        argumentsMax = 0;
        queue.clear();
        queuedBytes = 0;
        selected = -1;
        open = false;
        broken = false;
    }

    void watchesEnded() {
        watchedKeyChanged = false;
    }
}
