// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.scripting;

import dev.dunlin.lua.LuaNumbers;
import dev.dunlin.lua.LuaState;
import dev.dunlin.lua.LuaString;
import dev.dunlin.lua.LuaTable;
import dev.dunlin.node.command.stats.KeyspaceStats;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import org.jspecify.annotations.Nullable;

/// Turns the result of a script into a reply to its client; [CommandReplies] does the reverse.
///
/// @param stats count the errors that the script has made up
/// @param resp3 whether the script has asked for the types of RESP3, so that true stays true
record LuaReplies(ReplyWriter reply, boolean resp3, KeyspaceStats stats, LuaState state) {
    /// How many tables within each other are written. Redis stops at about as many.
    private static final int DEPTH_MAX = 2000;

    private static final RespError TOO_DEEP = RespError.of("ERR reached lua stack limit");

    void write(@Nullable Object value) {
        write(value, 0);
    }

    private void write(@Nullable Object value, int depth) {
        // A few tables that contain each other can stand for an endless reply.
        state.step();
        if (reply.isDropping()) {
            return;
        }
        if (depth > DEPTH_MAX) {
            reply.error(TOO_DEEP);
            return;
        }
        switch (value) {
            case LuaString text -> reply.bulk(text.bytes());
            case Double number -> reply.integer(LuaNumbers.toLong(number));
            case Boolean truth -> {
                if (resp3) {
                    reply.truth(truth);
                } else if (truth) {
                    reply.integer(1);
                } else {
                    reply.nil();
                }
            }
            case LuaTable table -> table(table, depth);
            case null, default -> reply.nil();
        }
    }

    private void table(LuaTable table, int depth) {
        if (table.get(RedisLibrary.ERR) instanceof LuaString text) {
            RespError error = RespError.ofBytes(RedisLibrary.errorText(text));
            reply.error(error);
            if (!Boolean.TRUE.equals(table.get(RedisLibrary.COUNTED))) {
                stats.countError(error);
            }
        } else if (table.get(CommandReplies.OK) instanceof LuaString status) {
            // The writer makes a copy.
            state.allocate(status.length());
            reply.simple(status.bytes());
        } else if (table.get(CommandReplies.DOUBLE) instanceof Double number) {
            reply.number(number);
        } else if (table.get(CommandReplies.MAP) instanceof LuaTable map) {
            reply.map(count(map));
            for (int place = map.after(-1); place >= 0; place = map.after(place)) {
                write(map.keyAt(place), depth + 1);
                write(map.valueAt(place), depth + 1);
            }
        } else if (table.get(CommandReplies.SET) instanceof LuaTable set) {
            reply.set(count(set));
            for (int place = set.after(-1); place >= 0; place = set.after(place)) {
                write(set.keyAt(place), depth + 1);
            }
        } else if (table.get(CommandReplies.BIG_NUMBER) instanceof LuaString number) {
            state.allocate(number.length());
            reply.bigNumber(number.bytes());
        } else if (table.get(CommandReplies.VERBATIM) instanceof LuaTable parts
                && parts.get(CommandReplies.STRING) instanceof LuaString text
                && parts.get(CommandReplies.FORMAT) instanceof LuaString format) {
            reply.verbatim((format + "   ").substring(0, 3), text.bytes());
        } else {
            array(table, depth);
        }
    }

    private static int count(LuaTable table) {
        int count = 0;
        for (int place = table.after(-1); place >= 0; place = table.after(place)) {
            count++;
        }
        return count;
    }

    /// Writes the elements up to the first that is nil.
    private void array(LuaTable table, int depth) {
        int length = 0;
        while (table.get(length + 1) != null) {
            length++;
        }
        reply.array(length);
        for (int i = 1; i <= length; i++) {
            write(table.get(i), depth + 1);
        }
    }
}
