// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.keyspace.Database;
import dev.dunlin.node.pubsub.Kind;
import dev.dunlin.node.pubsub.PubSub;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.HashMap;
import java.util.Map;

/// Keyspace notifications: messages about what happens to keys, for clients that subscribe to them.
///
/// ```
/// __keyspace@0__:<key>      the event, such as lpush
/// __keyevent@0__:<event>    the key
/// ```
///
/// Most commands have one event, which this class knows. A handler whose event depends on its arguments names it with
/// [CommandContext#event]. Nothing is built while `notify-keyspace-events` is empty.
///
/// Thread: owned by the node's loop.
final class KeyEvents {
    static final String DELETED = "del";
    static final String EXPIRED = "expired";
    static final String EVICTED = "evicted";
    static final String MISSED = "keymiss";
    static final String NEW = "new";

    /// No event.
    static final String NONE = "";

    /// The letter of each event's class in `notify-keyspace-events`.
    private static final Map<String, Character> CLASSES = new HashMap<>();

    private static final Map<String, String> OF_COMMANDS = new HashMap<>();

    static {
        classOf('g', "del expire persist rename_from rename_to move_from move_to copy_to restore");
        classOf('$', "set append setrange setbit incrby incrbyfloat pfadd");
        classOf('l', "lpush rpush lpop rpop linsert lset lrem ltrim sortstore");
        classOf('s', "sadd srem spop sinterstore sunionstore sdiffstore");
        classOf('h', "hset hincrby hincrbyfloat hdel hexpire hpersist hexpired");
        classOf(
                'z',
                "zadd zincr zrem zremrangebyscore zremrangebyrank zremrangebylex zpopmin zpopmax");
        classOf(
                'z',
                "zunionstore zinterstore zdiffstore zrangestore geosearchstore georadiusstore");
        classOf('t', "xadd xdel xtrim xsetid xgroup-create xgroup-setid xgroup-destroy");
        classOf('t', "xgroup-createconsumer xgroup-delconsumer");
        classOf('a', "arset armset arinsert arring ardel ardelrange arseek");
        CLASSES.put(EXPIRED, 'x');
        CLASSES.put(EVICTED, 'e');
        CLASSES.put(MISSED, 'm');
        CLASSES.put(NEW, 'n');

        // All others have the event of their own name.
        commands("xdel", "xdelex xackdel");
        commands("set", "msetex setnx setex psetex getset mset msetnx bitop");
        commands("incrby", "incr decr decrby");
        commands("setbit", "bitfield");
        commands("pfadd", "pfmerge");
        commands(DELETED, "getdel unlink delifeq delex");
        commands("expire", "pexpire expireat pexpireat getex");
        commands("lpush", "lpushx");
        commands("rpush", "rpushx");
        commands("sortstore", "sort");
        commands("copy_to", "copy");
        commands("hset", "hmset hsetnx hsetex");
        commands("zadd", "geoadd");
        commands("zincr", "zincrby");
        commands("georadiusstore", "georadius georadiusbymember");
    }

    private final PubSub pubSub;
    private boolean on;
    private boolean keyspace;
    private boolean keyevent;
    private String classes = "";

    KeyEvents(PubSub pubSub, Settings settings) {
        this.pubSub = pubSub;
        settings.onChange(
                () -> configure(settings.get(Directives.NOTIFY_KEYSPACE_EVENTS)),
                Directives.NOTIFY_KEYSPACE_EVENTS);
        configure(settings.get(Directives.NOTIFY_KEYSPACE_EVENTS));
    }

    private static void classOf(char letter, String events) {
        for (String event : events.split(" ", -1)) {
            CLASSES.put(event, letter);
        }
    }

    private static void commands(String event, String commands) {
        for (String command : commands.split(" ", -1)) {
            OF_COMMANDS.put(command, event);
        }
    }

    /// {@return the event of a command's changes, [#NONE] if it has none or names it itself}
    static String of(String command) {
        String event = OF_COMMANDS.getOrDefault(command, command);
        return CLASSES.containsKey(event) ? event : NONE;
    }

    /// {@return whether a command tells of keys that it has not found} Those that only look at how a value is stored do not.
    static boolean tellsMisses(String command) {
        return !command.startsWith("object")
                && !command.startsWith("memory")
                && !command.startsWith("debug");
    }

    private void configure(String letters) {
        keyspace = letters.indexOf('K') >= 0;
        keyevent = letters.indexOf('E') >= 0;
        classes = letters.replace("A", "g$lshzxetda");
        on = keyspace || keyevent;
    }

    /// {@return whether a change may have to be published}
    boolean isOn() {
        return on;
    }

    boolean tells(String event) {
        return on && classes.indexOf(CLASSES.getOrDefault(event, '?')) >= 0;
    }

    /// Tells the subscribers what has happened to a key.
    void tell(String event, Database database, long key, int keyBytes) {
        if (!tells(event)) {
            return;
        }
        byte[] name = event.getBytes(UTF_8);
        byte[] space = ("__keyspace@" + database.number() + "__:").getBytes(UTF_8);
        byte[] events = ("__keyevent@" + database.number() + "__:" + event).getBytes(UTF_8);
        ByteBuf memory =
                PooledByteBufAllocator.DEFAULT.directBuffer(
                        space.length + keyBytes + events.length + name.length);
        try {
            long at = memory.memoryAddress();
            Memory.copyIn(space, 0, at, space.length);
            Memory.copy(key, at + space.length, keyBytes);
            long eventsAt = at + space.length + keyBytes;
            Memory.copyIn(events, 0, eventsAt, events.length);
            long nameAt = eventsAt + events.length;
            Memory.copyIn(name, 0, nameAt, name.length);
            if (keyspace) {
                int channelBytes = space.length + keyBytes;
                pubSub.publish(Kind.CHANNEL, at, channelBytes, nameAt, name.length);
            }
            if (keyevent) {
                pubSub.publish(Kind.CHANNEL, eventsAt, events.length, key, keyBytes);
            }
        } finally {
            memory.release();
        }
    }
}
