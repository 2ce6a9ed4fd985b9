// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.events;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.loop.BufferMemory;
import dev.dunlin.node.pubsub.PubSub;
import io.netty.buffer.ByteBuf;
import java.util.List;

/// Formats keyspace notifications and publishes them. Each kind of channel has a letter in
/// `notify-keyspace-events`:
///
/// ```
/// K  __keyspace@0__:<key>                    <event>
/// E  __keyevent@0__:<event>                  <key>
/// S  __subkeyspace@0__:<key>                 <event>|<subkeys>
/// T  __subkeyevent@0__:<event>               <length>:<key>|<subkeys>
/// I  __subkeyspaceitem@0__:<key>\n<subkey>   <event>
/// V  __subkeyspaceevent@0__:<event>|<key>    <subkeys>
/// ```
///
/// A subkey is a field of a hash. Several are written as `<length>:<subkey>,<length>:<subkey>`.
///
/// Thread: owned by the node's loop.
final class EventChannels {
    /// Room for the start of a channel's name, the length of the key and the separators.
    private static final int FRAME_BYTES_MAX = 64;

    /// Room for `,<length>:`.
    private static final int SUBKEY_FRAME_BYTES_MAX = 12;

    private final PubSub pubSub;
    private final String letters;

    /// @param letters the value of `notify-keyspace-events`
    EventChannels(PubSub pubSub, String letters) {
        this.pubSub = pubSub;
        this.letters = letters;
    }

    boolean hasKeyChannels() {
        return has('K') || has('E');
    }

    boolean hasSubkeyChannels() {
        return has('S') || has('T') || has('I') || has('V');
    }

    private boolean has(char letter) {
        return letters.indexOf(letter) >= 0;
    }

    /// @param subkeys empty if the event is about the whole key
    void publish(String event, int database, long key, int keyBytes, List<byte[]> subkeys) {
        // The write has happened, so a failure would end the node.
        ByteBuf out = BufferMemory.required(messageBytesMax(event, keyBytes, subkeys));
        try {
            var message = new Draft(out, database, key, keyBytes);
            if (has('K')) {
                message.channel("keyspace").key().payload().text(event).publish();
            }
            if (has('E')) {
                message.channel("keyevent").text(event).payload().key().publish();
            }
            if (!subkeys.isEmpty()) {
                publishSubkeys(message, event, subkeys);
            }
        } finally {
            out.release();
        }
    }

    private static int messageBytesMax(String event, int keyBytes, List<byte[]> subkeys) {
        long bytes = (long) FRAME_BYTES_MAX + event.length() + keyBytes;
        for (byte[] subkey : subkeys) {
            bytes += SUBKEY_FRAME_BYTES_MAX + subkey.length;
        }
        return Math.toIntExact(bytes);
    }

    private void publishSubkeys(Draft message, String event, List<byte[]> subkeys) {
        if (has('S')) {
            message.channel("subkeyspace").key();
            message.payload().text(event + "|").list(subkeys).publish();
        }
        if (has('T')) {
            message.channel("subkeyevent").text(event);
            message.payload().text(message.keyBytes + ":").key().text("|").list(subkeys).publish();
        }
        // A subscriber could not tell where a key with a line feed ends.
        if (has('I') && !message.keyHasLineFeed()) {
            for (byte[] subkey : subkeys) {
                message.channel("subkeyspaceitem").key().text("\n").bytes(subkey);
                message.payload().text(event).publish();
            }
        }
        if (has('V')) {
            message.channel("subkeyspaceevent").text(event + "|").key();
            message.payload().list(subkeys).publish();
        }
    }

    /// A channel's name followed by a payload, in native memory.
    private final class Draft {
        private final ByteBuf out;
        private final int database;
        private final long key;
        private final int keyBytes;
        private int channelBytes;

        Draft(ByteBuf out, int database, long key, int keyBytes) {
            this.out = out;
            this.database = database;
            this.key = key;
            this.keyBytes = keyBytes;
        }

        boolean keyHasLineFeed() {
            for (int i = 0; i < keyBytes; i++) {
                if (Memory.getByte(key + i) == '\n') {
                    return true;
                }
            }
            return false;
        }

        Draft channel(String kind) {
            out.clear();
            return text("__" + kind + "@" + database + "__:");
        }

        Draft payload() {
            channelBytes = out.writerIndex();
            return this;
        }

        Draft text(String text) {
            out.writeCharSequence(text, US_ASCII);
            return this;
        }

        Draft key() {
            out.ensureWritable(keyBytes);
            Memory.copy(key, out.memoryAddress() + out.writerIndex(), keyBytes);
            out.writerIndex(out.writerIndex() + keyBytes);
            return this;
        }

        Draft bytes(byte[] bytes) {
            out.writeBytes(bytes);
            return this;
        }

        Draft list(List<byte[]> subkeys) {
            String separator = "";
            for (byte[] subkey : subkeys) {
                text(separator + subkey.length + ":").bytes(subkey);
                separator = ",";
            }
            return this;
        }

        void publish() {
            long at = out.memoryAddress();
            pubSub.publishEvent(
                    at, channelBytes, at + channelBytes, out.writerIndex() - channelBytes);
        }
    }
}
