// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.pubsub;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.clusterbus.model.Bytes;
import dev.dunlin.formats.codec.Glob;
import dev.dunlin.node.pubsub.Bodies.Body;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// All subscribers of one channel or pattern.
///
/// Thread: owned by the node's loop.
final class Audience {
    private static final byte[] MESSAGE = bulk("message");
    private static final byte[] SHARD_MESSAGE = bulk("smessage");
    private static final byte[] PATTERN_MESSAGE = bulk("pmessage");

    private final Bytes name;
    private final int slot;
    private final Glob glob;

    /// The first word of each message, encoded.
    private final byte[] word;

    /// The pattern, which comes after that word, or null.
    private final byte @Nullable [] pattern;

    private final Set<Subscriber> members = LinkedHashSet.newLinkedHashSet(1);

    /// @param slot the hash slot of a shard channel
    Audience(Kind kind, Bytes name, int slot) {
        this.name = name;
        this.slot = slot;
        this.glob = new Glob(name.array());
        this.pattern = kind == Kind.PATTERN ? name.array() : null;
        this.word =
                switch (kind) {
                    case CHANNEL -> MESSAGE;
                    case SHARD_CHANNEL -> SHARD_MESSAGE;
                    case PATTERN -> PATTERN_MESSAGE;
                };
    }

    private static byte[] bulk(String word) {
        return ("$" + word.length() + "\r\n" + word + "\r\n").getBytes(US_ASCII);
    }

    Bytes name() {
        return name;
    }

    int slot() {
        return slot;
    }

    Set<Subscriber> members() {
        return members;
    }

    /// {@return whether the name, read as a pattern, matches a channel}
    boolean matches(long channel, int bytes) {
        return glob.matches(channel, bytes);
    }

    /// {@return a message as the members get it}
    ///
    /// @param body channel and content, encoded
    Message message(Body body) {
        return new Message(word, pattern, body);
    }
}
