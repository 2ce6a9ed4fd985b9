// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.pubsub;

import dev.dunlin.clusterbus.model.Bytes;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.observe.InfoText;
import dev.dunlin.node.pubsub.Bodies.Body;
import dev.dunlin.node.resp.ReplyWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// All subscriptions of a node, and the delivery of messages to them.
///
/// ```
/// PUBLISH -> body (encoded once) -> Audience -> each Subscriber's list | end of the batch: one write for each Subscriber
/// ```
///
/// A turn of the loop may publish many messages to the same clients. They are collected, so that each client is sent all of them
/// together. One command may cause millions, as keyspace notifications do: beyond a limit they wait in native memory, and when that is
/// used up too, the client with the most is disconnected.
///
/// Thread: owned by the node's loop.
public final class PubSub {
    private static final Logger LOG = LoggerFactory.getLogger(PubSub.class);

    /// Longest channel or pattern that a client can subscribe to.
    public static final int NAME_BYTES_MAX = 64 * 1024;

    // About what waiting messages take of the Java heap: for a body, for an audience, and for each
    // of its members.
    private static final int BODY_BYTES = 160;
    private static final int AUDIENCE_BYTES = 24;
    private static final int MEMBER_BYTES = 6;

    /// From here on, waiting messages are moved out of the Java heap.
    private static final int WAITING_HEAP_BYTES_MAX = 2 << 20;

    /// If a copy for each subscriber would take more than this, subscribers share their [Delivery].
    private static final int REPEATED_BYTES_MAX = 1 << 20;

    private final Executor afterBatch;
    private final ByteBufAllocator allocator;
    private final long waitingBytesMax;
    private final ReplyWriter encoder;
    private final Map<Bytes, Audience> channels = new LinkedHashMap<>();
    private final Map<Bytes, Audience> patterns = new LinkedHashMap<>();
    private final Map<Bytes, Audience> shardChannels = new LinkedHashMap<>();

    /// What the messages in `bodies` take of the Java heap.
    private long heapBytes;

    /// The length of the waiting messages, once for each subscriber but the first.
    private long repeatedBytes;

    private boolean scheduled;

    /// The subscribers with waiting messages, and the memory of these messages.
    private List<Subscriber> waiting = new ArrayList<>();

    private final Bodies bodies;

    /// @param afterBatch runs a task on the loop when the running batch of commands has ended
    /// @param waitingBytesMax how much native memory the messages of one batch may take
    public PubSub(Executor afterBatch, ByteBufAllocator allocator, long waitingBytesMax) {
        this.afterBatch = afterBatch;
        this.allocator = allocator;
        this.waitingBytesMax = waitingBytesMax;
        this.encoder = new ReplyWriter(allocator);
        this.bodies = new Bodies(allocator);
    }

    private Map<Bytes, Audience> audiences(Kind kind) {
        return switch (kind) {
            case CHANNEL -> channels;
            case PATTERN -> patterns;
            case SHARD_CHANNEL -> shardChannels;
        };
    }

    // Subscriptions

    /// {@return the names that have subscribers}
    public Iterable<Bytes> names(Kind kind) {
        return audiences(kind).keySet();
    }

    /// {@return how many different names have subscribers}
    public int nameCount(Kind kind) {
        return audiences(kind).size();
    }

    /// {@return how many clients have subscribed to a name}
    public int subscriberCount(Kind kind, Bytes name) {
        Audience audience = audiences(kind).get(name);
        return audience == null ? 0 : audience.members().size();
    }

    /// Does nothing if the client has subscribed to that name before.
    ///
    /// @param slot the hash slot of a shard channel
    public void subscribe(Subscriber subscriber, Kind kind, Bytes name, int slot) {
        if (subscriber.subscribe(kind, name)) {
            audiences(kind)
                    .computeIfAbsent(name, _ -> new Audience(kind, name, slot))
                    .members()
                    .add(subscriber);
        }
    }

    /// Does nothing if the client has not subscribed to that name.
    public void unsubscribe(Subscriber subscriber, Kind kind, Bytes name) {
        if (subscriber.unsubscribe(kind, name)) {
            audiences(kind)
                    .computeIfPresent(
                            name,
                            (_, audience) -> {
                                audience.members().remove(subscriber);
                                return audience.members().isEmpty() ? null : audience;
                            });
        }
    }

    /// Ends all subscriptions of a client without notifying it.
    public void remove(Subscriber subscriber) {
        for (Kind kind : Kind.values()) {
            for (Bytes name : List.copyOf(subscriber.names(kind))) {
                unsubscribe(subscriber, kind, name);
            }
        }
        subscriber.dropWaiting();
    }

    /// Ends the subscriptions to shard channels of slots that this node does not serve any more,
    /// and notifies their clients, which then subscribe again where the slot is now.
    public void keepShardChannels(IntPredicate serves) {
        if (shardChannels.isEmpty()) {
            return;
        }
        for (Audience audience : List.copyOf(shardChannels.values())) {
            if (!serves.test(audience.slot())) {
                for (Subscriber subscriber : List.copyOf(audience.members())) {
                    unsubscribe(subscriber, Kind.SHARD_CHANNEL, audience.name());
                    subscriber.sendEnd(Kind.SHARD_CHANNEL, audience.name());
                }
            }
        }
    }

    // Messages

    /// Sends a message to all subscribers of its channel, or of a pattern that matches it.
    ///
    /// @param kind [Kind#CHANNEL] or [Kind#SHARD_CHANNEL]
    /// @param channel address of its name
    /// @param content address of the message
    /// @return how many subscriptions get it
    public int publish(Kind kind, long channel, int channelBytes, long content, int contentBytes) {
        List<Audience> receiving = receiving(kind, channel, channelBytes);
        if (receiving.isEmpty()) {
            return 0;
        }
        makeRoom();
        Body body = bodies.encode(channel, channelBytes, content, contentBytes);
        count(body);
        int receivers = 0;
        for (Audience audience : receiving) {
            add(audience.members(), audience.message(body));
            receivers += audience.members().size();
        }
        return receivers;
    }

    /// Same, for a keyspace notification. Its write cannot be refused any more, so without memory its subscribers are disconnected.
    public void publishEvent(long channel, int channelBytes, long content, int contentBytes) {
        try {
            publish(Kind.CHANNEL, channel, channelBytes, content, contentBytes);
        } catch (OutOfMemoryError noBuffer) {
            for (Audience audience : receiving(Kind.CHANNEL, channel, channelBytes)) {
                audience.members().forEach(this::disconnect);
            }
        }
    }

    private void disconnect(Subscriber subscriber) {
        if (!subscriber.hasOverflowed()) {
            subscriber.overflow();
            afterBatch.execute(() -> send(subscriber));
        }
    }

    /// Sends bytes that are encoded already, such as a line of MONITOR, after the running batch. Takes over `line`.
    public void send(Collection<Subscriber> receivers, ByteBuf line) {
        makeRoom();
        Body body = bodies.keep(line);
        count(body);
        add(receivers, new Message(null, null, body));
    }

    /// May release all bodies, so it comes before a new one is made.
    private void makeRoom() {
        if (heapBytes > WAITING_HEAP_BYTES_MAX || bodies.bytes() > waitingBytesMax / 4) {
            encodeWaiting(waitingBytesMax);
        }
    }

    private void count(Body body) {
        if (!scheduled) {
            scheduled = true;
            afterBatch.execute(this::sendWaiting);
        }
        heapBytes += BODY_BYTES;
        repeatedBytes -= body.bytes();
    }

    private void add(Collection<Subscriber> receivers, Message message) {
        for (Subscriber subscriber : receivers) {
            if (subscriber.add(message)) {
                waiting.add(subscriber);
            }
        }
        heapBytes += AUDIENCE_BYTES + (long) MEMBER_BYTES * receivers.size();
        repeatedBytes += message.bytes() * receivers.size();
    }

    private void encodeWaiting(long bytesMax) {
        Delivery.encodeAll(waiting, encoder, bytesMax);
        releaseBodies();
        waiting.forEach(subscriber -> subscriber.countEncoded(bytesMax));
        long total = waiting.stream().mapToLong(Subscriber::waitingBytes).sum();
        if (total > bytesMax) {
            List<Subscriber> bySize = new ArrayList<>(waiting);
            bySize.sort(Comparator.comparingLong(Subscriber::waitingBytes));
            while (total > bytesMax) {
                total -= bySize.getLast().waitingBytes();
                bySize.removeLast().overflow();
            }
        }
    }

    private void releaseBodies() {
        bodies.release();
        heapBytes = 0;
        repeatedBytes = 0;
    }

    /// Same, for a message that another node of the cluster has sent.
    public void publish(Kind kind, Bytes channel, Bytes content) {
        ByteBuf memory = allocator.directBuffer(Math.max(1, channel.length() + content.length()));
        try {
            memory.writeBytes(channel.array()).writeBytes(content.array());
            long address = memory.memoryAddress();
            publish(kind, address, channel.length(), address + channel.length(), content.length());
        } finally {
            memory.release();
        }
    }

    private List<Audience> receiving(Kind kind, long channel, int bytes) {
        Audience exact = bytes > NAME_BYTES_MAX ? null : exact(kind, channel, bytes);
        if (kind != Kind.CHANNEL || patterns.isEmpty()) {
            return exact == null ? List.of() : List.of(exact);
        }
        List<Audience> all = new ArrayList<>();
        if (exact != null) {
            all.add(exact);
        }
        for (Audience pattern : patterns.values()) {
            if (pattern.matches(channel, bytes)) {
                all.add(pattern);
            }
        }
        return all;
    }

    private @Nullable Audience exact(Kind kind, long channel, int bytes) {
        Map<Bytes, Audience> named = audiences(kind);
        if (named.isEmpty()) {
            return null;
        }
        byte[] name = new byte[bytes];
        Memory.copyOut(channel, name, 0, bytes);
        return named.get(Bytes.wrap(name));
    }

    /// Runs as a task of its own, when no batch is running, so that everything is written before the messages are released.
    private void sendWaiting() {
        scheduled = false;
        if (repeatedBytes > REPEATED_BYTES_MAX) {
            // They are sent next, so they need not leave room for further messages.
            encodeWaiting(2 * waitingBytesMax);
        }
        List<Subscriber> all = waiting;
        waiting = new ArrayList<>();
        try {
            for (Subscriber subscriber : all) {
                send(subscriber);
            }
        } finally {
            releaseBodies();
        }
    }

    /// A client for whose messages there is no memory is disconnected, so that the others still get theirs.
    private static void send(Subscriber subscriber) {
        try {
            subscriber.sendWaiting();
        } catch (OutOfMemoryError noBuffer) {
            subscriber.overflow();
        }
        if (subscriber.hasOverflowed()) {
            LOG.warn("subscriber closed reason=out_of_memory");
            subscriber.close();
        }
    }

    public void writeInfo(InfoText text) {
        text.field("pubsub_channels", nameCount(Kind.CHANNEL))
                .field("pubsub_patterns", nameCount(Kind.PATTERN))
                .field("pubsubshard_channels", nameCount(Kind.SHARD_CHANNEL));
    }
}
