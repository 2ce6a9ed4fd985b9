// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.table;

import static java.util.Objects.requireNonNull;

import dev.dunlin.formats.number.Decimal;
import dev.dunlin.node.acl.Denial;
import dev.dunlin.node.acl.Need;
import dev.dunlin.node.acl.Request;
import dev.dunlin.node.acl.Selector;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.args.Reach;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// A command with its arguments, as a [Request]. One object serves all checks, which allocate nothing unless they fail.
///
/// Thread: owned by the node's loop.
public final class CheckedCall implements Request, Reach.Visitor, IntConsumer {
    private final int databases;

    private @Nullable Command command;
    private @Nullable Args args;
    private int database;

    // The check that is running.
    private @Nullable Selector selector;
    private @Nullable Denial denial;
    private boolean checksNames;
    private Need keyNeed = Need.KEY;

    /// @param databases how many the node has
    public CheckedCall(int databases) {
        this.databases = databases;
    }

    public CheckedCall of(Command row, Args its, int inDatabase) {
        command = row;
        args = its;
        database = inDatabase;
        return this;
    }

    @Override
    public int command() {
        return requireNonNull(command).id();
    }

    @Override
    public boolean isOpenToAll() {
        return requireNonNull(command).has(Flag.NO_AUTH);
    }

    @Override
    public boolean hasFirstArgument(String lowerCase) {
        return requireNonNull(args).count() > 1 && args.is(1, lowerCase);
    }

    @Override
    public @Nullable Denial checkDatabases(Selector against) {
        begin(against, false);
        requireNonNull(command).reach().visit(requireNonNull(args), this);
        if (command.usesDatabase()) {
            database(0, database);
        }
        return denial;
    }

    @Override
    public @Nullable Denial checkNames(Selector against) {
        begin(against, true);
        requireNonNull(command).visitKeys(requireNonNull(args), this);
        command.reach().visit(args, this);
        return denial;
    }

    private void begin(Selector against, boolean names) {
        selector = against;
        checksNames = names;
        denial = null;
    }

    /// {@return a visitor for keys that are all used in one way}
    IntConsumer keys(Need need) {
        keyNeed = need;
        return this;
    }

    @Override
    public void accept(int key) {
        name(key, keyNeed);
    }

    @Override
    public void name(int argument, Need need) {
        if (checksNames
                && denial == null
                && argument < requireNonNull(args).count()
                && !requireNonNull(selector)
                        .allows(need, args.address(argument), args.bytes(argument))) {
            boolean channel = need == Need.CHANNEL || need == Need.CHANNEL_PATTERN;
            denial = new Denial(channel ? Denial.Reason.CHANNEL : Denial.Reason.KEY, argument);
        }
    }

    @Override
    public void database(int argument) {
        int number = databaseAt(requireNonNull(args), argument);
        if (number >= 0) {
            database(argument, number);
        }
    }

    /// {@return the database that an argument names, or -1 when the command will refuse it}
    public int databaseAt(Args its, int argument) {
        long number =
                Decimal.isLong(its.address(argument), its.bytes(argument))
                        ? its.longAt(argument)
                        : -1;
        return number >= 0 && number < databases ? (int) number : -1;
    }

    @Override
    public void allDatabases() {
        database(0, ALL_DATABASES);
    }

    private void database(int argument, int number) {
        if (!checksNames && denial == null && !requireNonNull(selector).allowsDatabase(number)) {
            denial = new Denial(Denial.Reason.DATABASE, argument);
        }
    }
}
