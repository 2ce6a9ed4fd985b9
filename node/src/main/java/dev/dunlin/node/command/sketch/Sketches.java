// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.sketch;

import static dev.dunlin.node.command.args.CommandException.check;
import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.number.DoubleParser;
import dev.dunlin.formats.sketch.SketchType;
import dev.dunlin.node.acl.Need;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.Handler;
import dev.dunlin.node.command.Rows;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.args.KeySpec;
import dev.dunlin.node.command.args.Reach;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.value.sketch.SketchValue;
import java.util.List;
import java.util.Locale;
import java.util.function.DoublePredicate;
import java.util.stream.Stream;

/// What all families of this package share: rows, keys and arguments.
final class Sketches {
    /// What [#option] returns when there is no such option.
    static final int ABSENT = -1;

    private Sketches() {}

    /// {@return a row like those that a module of Redis declares: any number of arguments, which the handler checks, and one key}
    static Command row(String name, Handler handler, Flag... flags) {
        String category =
                switch (name.substring(0, name.indexOf('.'))) {
                    case "bf" -> "bloom";
                    case "cf" -> "cuckoo";
                    case String other -> other;
                };
        return Rows.ofModule(name, handler, category, flags);
    }

    /// Visits the keys that a merge reads, which RedisBloom does not declare.
    static void sources(Args args, Reach.Visitor to) {
        KeySpec.numbered(2).forEachKey(args, key -> to.name(key, Need.READ));
    }

    /// Refuses a command that does not have between `min` and `max` arguments, its name included.
    static void requireCount(Args args, int min, int max) {
        if (args.count() < min || args.count() > max) {
            throw wrongCount(args);
        }
    }

    static CommandException wrongCount(Args args) {
        return new CommandException(RespError.wrongArity(args.text(0).toLowerCase(Locale.ROOT)));
    }

    /// {@return whether an entry that was looked up is of this type}
    static boolean is(CommandContext ctx, int ref, SketchType type) {
        return ref != CommandContext.MISSING
                && Entry.kind(ctx.entry(ref)) == ValueKind.SKETCH
                && ValueKind.sketchType(ctx.entry(ref)) == type;
    }

    /// Opens an entry that was looked up.
    ///
    /// @return false if there is none
    /// @throws CommandException WRONGTYPE when it is of another type
    static boolean open(CommandContext ctx, Args args, int argument, int ref, SketchValue value) {
        if (ref == CommandContext.MISSING) {
            return false;
        }
        if (!is(ctx, ref, value.type())) {
            throw new CommandException(RespError.WRONG_TYPE);
        }
        value.open(ctx.database(), args.slot(argument), ref, args.hash(argument));
        return true;
    }

    /// {@return a value that must exist, opened}
    ///
    /// @param missing why the command fails when there is none
    static <T extends SketchValue> T require(
            CommandContext ctx, Args args, int argument, int ref, T value, RespError missing) {
        check(open(ctx, args, argument, ref, value), missing);
        return value;
    }

    /// {@return the value under the key in argument 1, which must exist, opened for reading}
    static <T extends SketchValue> T read(
            CommandContext ctx, Args args, T value, RespError missing) {
        return require(ctx, args, 1, ctx.read(args, 1), value, missing);
    }

    /// Writes a pair of a map that describes a value.
    static void fact(ReplyWriter reply, String name, long value) {
        reply.simple(name);
        reply.integer(value);
    }

    /// Adds a value, all of it zero, under the key in argument 1, and opens it.
    ///
    /// @throws CommandException with `tooLarge` when it is longer than any value, or than all memory that may be used
    static void create(
            CommandContext ctx, Args args, SketchValue value, long bytes, RespError tooLarge) {
        requireRoom(ctx, bytes, tooLarge);
        value.create(
                ctx.database(),
                args.slot(1),
                args.address(1),
                args.bytes(1),
                args.hash(1),
                (int) bytes);
    }

    /// {@return a command for the log that creates a filter under the key in argument 1} The directives of its reader may differ.
    static byte[][] reserve(String name, Args args, List<String> arguments) {
        return Stream.concat(
                        Stream.of(name.getBytes(US_ASCII), args.copy(1)),
                        arguments.stream().map(word -> word.getBytes(US_ASCII)))
                .toArray(byte[][]::new);
    }

    /// Refuses a value that is longer than any may be, or than all memory that may be used.
    static void requireRoom(CommandContext ctx, long bytes, RespError tooLarge) {
        long memoryMax = ctx.services().settings().get(Directives.MAX_MEMORY);
        boolean fits = memoryMax == 0 || bytes <= memoryMax || ctx.client().fromPrimary();
        if (bytes > SketchType.BYTES_MAX || !fits) {
            throw new CommandException(tooLarge);
        }
    }

    /// {@return the position of a word among the arguments from `from` on, or [#ABSENT]}
    static int option(Args args, int from, String lowerCase) {
        for (int i = from; i < args.count(); i++) {
            if (args.is(i, lowerCase)) {
                return i;
            }
        }
        return ABSENT;
    }

    /// {@return an argument that must be a number for which `allowed` holds}
    static double number(Args args, int argument, DoublePredicate allowed, RespError error) {
        double value = DoubleParser.parse(args.address(argument), args.bytes(argument));
        if (Double.isNaN(value) || !allowed.test(value)) {
            throw new CommandException(error);
        }
        return value;
    }

    /// {@return a letter of an argument in lower case, or 0 after its end}
    static char letter(Args args, int argument, int index) {
        return index < args.bytes(argument)
                ? Character.toLowerCase((char) Memory.getByte(args.address(argument) + index))
                : 0;
    }
}
