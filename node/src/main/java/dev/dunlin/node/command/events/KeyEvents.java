// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.events;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.EventLetters;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.pubsub.PubSub;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.KeySlot;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// Keyspace notifications: messages about what happens to keys, for clients that subscribe to them.
/// This class knows the events, and [EventChannels] publishes them.
///
/// A command has the event of its name, or that of `Command.emitting`. A handler may name another with
/// `CommandContext.event`. Nothing is built while `notify-keyspace-events` is empty.
///
/// Thread: owned by the node's loop.
public final class KeyEvents {
    public static final String DELETED = "del";
    public static final String EXPIRED = "expired";
    public static final String EVICTED = "evicted";
    public static final String MISSED = "keymiss";
    public static final String NEW = "new";
    public static final String OVERWRITTEN = "overwritten";
    public static final String TYPE_CHANGED = "type_changed";

    /// No event.
    public static final String NONE = "";

    /// The letter of each event's class in `notify-keyspace-events`.
    private static final Map<String, Character> CLASSES = new HashMap<>();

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
        classOf('d', "json.set json.mset json.merge json.del json.clear json.toggle");
        classOf('d', "json.numincrby json.nummultby json.numpowby json.strappend");
        classOf('d', "json.arrappend json.arrinsert json.arrpop json.arrtrim");
        CLASSES.put(EXPIRED, 'x');
        CLASSES.put(EVICTED, 'e');
        CLASSES.put(MISSED, 'm');
        CLASSES.put(NEW, 'n');
        CLASSES.put(OVERWRITTEN, 'o');
        CLASSES.put(TYPE_CHANGED, 'c');
    }

    private final PubSub pubSub;
    private final Supplier<SlotSet> heldSlots;
    private EventChannels channels;
    private String classes = "";
    private boolean on;
    private boolean subkeys;
    private boolean overwrites;

    /// @param heldSlots the slots whose changes clients must not hear of, because a backup is being loaded
    public KeyEvents(PubSub pubSub, Settings settings, Supplier<SlotSet> heldSlots) {
        this.heldSlots = heldSlots;
        this.pubSub = pubSub;
        this.channels = new EventChannels(pubSub, "");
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

    /// {@return the event of this name, or [#NONE] if there is none}
    public static String of(String name) {
        return CLASSES.containsKey(name) ? name : NONE;
    }

    /// {@return whether the event stores a new value under a key, and `overwritten` comes before it}
    public static boolean followsOverwrite(String event) {
        return event.equals("set") || (event.endsWith("store") && !precedesOverwrite(event));
    }

    /// {@return whether the event puts an existing value under a key, and `overwritten` comes after it}
    public static boolean precedesOverwrite(String event) {
        return event.equals("rename_to") || event.equals("copy_to") || event.equals("restore");
    }

    private void configure(String letters) {
        channels = new EventChannels(pubSub, letters);
        classes = EventLetters.expand(letters);
        subkeys = channels.hasSubkeyChannels();
        on = subkeys || channels.hasKeyChannels();
        overwrites = tells(OVERWRITTEN) || tells(TYPE_CHANGED);
    }

    /// {@return whether events name the fields that have changed}
    public boolean tellsSubkeys() {
        return subkeys;
    }

    /// {@return whether events depend on the type that a key had before it changed}
    public boolean tellsOverwrites() {
        return overwrites;
    }

    /// {@return whether a change may have to be published}
    public boolean isOn() {
        return on;
    }

    public boolean tells(String event) {
        return on && classes.indexOf(CLASSES.getOrDefault(event, '?')) >= 0;
    }

    /// Publishes an event, if its class is turned on.
    ///
    /// @param fields the fields that have changed; only events of hashes name them
    public void tell(String event, Database database, long key, int keyBytes, List<byte[]> fields) {
        if (tells(event) && !isHeld(key, keyBytes)) {
            boolean ofHash = CLASSES.getOrDefault(event, '?') == 'h';
            channels.publish(event, database.number(), key, keyBytes, ofHash ? fields : List.of());
        }
    }

    private boolean isHeld(long key, int keyBytes) {
        SlotSet slots = heldSlots.get();
        return !slots.isEmpty() && slots.contains(KeySlot.of(key, keyBytes));
    }
}
