// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.scripting;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.lua.LuaNumbers;
import dev.dunlin.lua.LuaState;
import dev.dunlin.lua.LuaString;
import dev.dunlin.lua.LuaTable;
import dev.dunlin.node.resp.RespError;
import org.jspecify.annotations.Nullable;

/// Turns the reply to a command into a value of Lua:
///
/// ```
/// :1           1                         $-1, *-1     false, as nil would end an array
/// $1 a         "a"                       _            nil
/// +OK          {ok = "OK"}               ,1.5         {double = 1.5}
/// *2 ...       {..., ...}                %1 ... ~1 .. {map = {...}}, {set = {... = true}}
/// ```
final class CommandReplies {
    static final LuaString OK = LuaString.of("ok");
    static final LuaString MAP = LuaString.of("map");
    static final LuaString SET = LuaString.of("set");
    static final LuaString DOUBLE = LuaString.of("double");
    static final LuaString BIG_NUMBER = LuaString.of("big_number");
    static final LuaString VERBATIM = LuaString.of("verbatim_string");
    static final LuaString STRING = LuaString.of("string");
    static final LuaString FORMAT = LuaString.of("format");

    private static final LuaString STATUS_OK = LuaString.of("OK");

    private long at;

    /// {@return the value of one whole reply; a [RespError] for an error}
    @Nullable Object read(long address, int bytes, LuaState state) {
        if (bytes == 0) {
            return null;
        }
        at = address;
        return value(state);
    }

    /// Nearly every status is OK, which needs no new string.
    private LuaString status(LuaState state) {
        if (Memory.getByte(at) == 'O'
                && Memory.getByte(at + 1) == 'K'
                && Memory.getByte(at + 2) == '\r') {
            at += 4;
            return STATUS_OK;
        }
        return line(state);
    }

    private LuaString line(LuaState state) {
        long end = at;
        while (Memory.getByte(end) != '\r') {
            end++;
        }
        return text((int) (end - at), state);
    }

    /// {@return a string of these bytes of native memory}
    static LuaString copy(long address, int bytes, LuaState state) {
        return LuaString.create(state, bytes, text -> Memory.copyOut(address, text, 0, bytes));
    }

    private long number() {
        boolean negative = Memory.getByte(at) == '-';
        if (negative) {
            at++;
        }
        long value = 0;
        int c = Memory.getByte(at);
        while (c != '\r') {
            value = value * 10 + c - '0';
            c = Memory.getByte(++at);
        }
        at += 2;
        return negative ? -value : value;
    }

    private @Nullable Object value(LuaState state) {
        state.step();
        int type = Memory.getByte(at++);
        return switch (type) {
            case ':' -> (double) number();
            case '$' -> {
                int bytes = (int) number();
                yield bytes < 0 ? (Object) false : text(bytes, state);
            }
            case '+' -> field(OK, status(state), state);
            case '-' -> RespError.ofBytes(RedisLibrary.errorText(line(state)));
            case '*', '>' -> {
                long count = number();
                yield count < 0 ? (Object) false : array(count, state);
            }
            case '_' -> {
                at += 2;
                yield null;
            }
            case '#' -> line(state).bytes()[0] == 't';
            case ',' -> field(DOUBLE, LuaNumbers.convert(line(state)), state);
            case '(' -> field(BIG_NUMBER, line(state), state);
            case '%' -> field(MAP, map(number(), state), state);
            case '~' -> field(SET, set(number(), state), state);
            case '=' -> {
                LuaString text = text((int) number(), state);
                var parts = new LuaTable(state);
                parts.set(FORMAT, text.part(state, 0, 3));
                parts.set(STRING, text.part(state, 4, text.length()));
                yield field(VERBATIM, parts, state);
            }
            default -> throw new IllegalStateException("no type of reply: " + type);
        };
    }

    private LuaString text(int bytes, LuaState state) {
        LuaString text = copy(at, bytes, state);
        at += bytes + 2;
        return text;
    }

    private static LuaTable field(LuaString name, @Nullable Object value, LuaState state) {
        var table = new LuaTable(state, 0, 1);
        table.set(name, value);
        return table;
    }

    /// An error within an array becomes a table, as `redis.pcall` returns it.
    private @Nullable Object element(LuaState state) {
        Object value = value(state);
        return value instanceof RespError error ? RedisLibrary.errorOfCommand(error, state) : value;
    }

    private LuaTable array(long count, LuaState state) {
        var table = new LuaTable(state, (int) count, 0);
        for (int i = 1; i <= count; i++) {
            table.set(i, element(state));
        }
        return table;
    }

    private LuaTable map(long pairs, LuaState state) {
        var table = new LuaTable(state);
        for (long i = 0; i < pairs; i++) {
            Object key = element(state);
            table.set(key, element(state));
        }
        return table;
    }

    private LuaTable set(long count, LuaState state) {
        var table = new LuaTable(state);
        for (long i = 0; i < count; i++) {
            table.set(element(state), true);
        }
        return table;
    }
}
