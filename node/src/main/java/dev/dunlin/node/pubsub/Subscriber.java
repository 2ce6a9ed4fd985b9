// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.pubsub;

import dev.dunlin.clusterbus.model.Bytes;
import dev.dunlin.node.acl.User;
import dev.dunlin.node.heap.HeapAccount;
import dev.dunlin.node.loop.BufferMemory;
import dev.dunlin.node.resp.ReplyWriter;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The subscriptions of one client, and the messages of this turn that it has not been sent yet.
///
/// Thread: owned by the node's loop.
public final class Subscriber {
    /// The client's connection.
    public interface Outlet {
        /// Sends what `messages` writes, together with the client's other replies.
        void send(Consumer<ReplyWriter> messages);

        /// Closes it, because there is no memory for its messages.
        void closeForMemory();
    }

    /// About what a subscription takes of the Java heap besides its name.
    public static final int SUBSCRIPTION_BYTES = 400;

    /// A list that has grown beyond this is not kept for the next turn.
    private static final int KEPT_MESSAGES_MAX = 128;

    /// About what an encoded buffer takes of the Java heap for each subscriber, until it is sent.
    private static final int BUFFER_BYTES = 128;

    private final Outlet outlet;
    private final HeapAccount heap;
    private final BooleanSupplier resp3;

    // The subscriptions, each with its user if the client has logged in as another one since.
    private final Map<Bytes, Optional<User>> channels = LinkedHashMap.newLinkedHashMap(1);
    private final Map<Bytes, Optional<User>> patterns = LinkedHashMap.newLinkedHashMap(1);
    private final Map<Bytes, Optional<User>> shardChannels = LinkedHashMap.newLinkedHashMap(1);

    private final ArrayList<Message> waiting = new ArrayList<>(1);
    private int total;

    /// Messages that come before those in `waiting`, as they are sent; see [Delivery].
    private final ArrayList<ByteBuf> encoded = new ArrayList<>(0);

    /// The length of `encoded`, and this subscriber's part of the memory of its first `countedBuffers`.
    private long encodedBytes;

    private long partBytes;
    private int countedBuffers;

    /// Whether it is on the list of those that [PubSub] serves after the batch.
    private boolean listed;

    /// Whether messages were dropped. Then it gets no more, and is closed after the batch.
    private boolean overflowed;

    /// @param heap the client's account, to which its subscriptions are charged
    /// @param resp3 whether the client uses RESP3 at the moment
    public Subscriber(Outlet outlet, HeapAccount heap, BooleanSupplier resp3) {
        this.heap = heap;
        this.resp3 = resp3;
        this.outlet = outlet;
    }

    private Map<Bytes, Optional<User>> all(Kind kind) {
        return switch (kind) {
            case CHANNEL -> channels;
            case PATTERN -> patterns;
            case SHARD_CHANNEL -> shardChannels;
        };
    }

    /// {@return what the client has subscribed to, in the order of subscription}
    public Set<Bytes> names(Kind kind) {
        return Collections.unmodifiableSet(all(kind).keySet());
    }

    /// {@return the user that has made a subscription, unless that is the client's present login}
    public Optional<User> earlierUser(Kind kind, Bytes name) {
        return all(kind).getOrDefault(name, Optional.empty());
    }

    /// Called when the client logs in as another user. What it has subscribed to as `user` still depends on that user's rights.
    public void loginEnds(User user) {
        Optional<User> owner = Optional.of(user);
        for (Kind kind : Kind.values()) {
            all(kind).replaceAll((_, earlier) -> earlier.isPresent() ? earlier : owner);
        }
    }

    /// {@return false when the client has subscribed to that name before}
    boolean subscribe(Kind kind, Bytes name) {
        boolean added = all(kind).putIfAbsent(name, Optional.empty()) == null;
        if (added) {
            total++;
            heap.charge(SUBSCRIPTION_BYTES + name.length());
        }
        return added;
    }

    /// {@return false when the client has not subscribed to that name}
    boolean unsubscribe(Kind kind, Bytes name) {
        boolean removed = all(kind).remove(name) != null;
        if (removed) {
            total--;
            heap.release(SUBSCRIPTION_BYTES + name.length());
        }
        return removed;
    }

    /// {@return whether there is any subscription}
    public boolean isSubscribed() {
        return total > 0;
    }

    /// {@return the subscription count in replies about this kind: channels and patterns count
    /// together}
    public int count(Kind kind) {
        return kind == Kind.SHARD_CHANNEL
                ? shardChannels.size()
                : channels.size() + patterns.size();
    }

    /// Writes what is waiting now, so that it comes before the next reply. Only for the reply of a command of this client.
    public void writeWaiting(ReplyWriter reply) {
        encoded.forEach(reply::shared);
        waiting.forEach(message -> message.writeTo(reply, Message.COPIED_BYTES_MAX));
        dropWaiting();
    }

    /// {@return this subscriber's part of the memory of its encoded messages}
    public long waitingBytes() {
        return partBytes;
    }

    /// {@return the messages that are not encoded yet; valid until they change}
    Delivery.Content waiting() {
        return new Delivery.Content(waiting, resp3.getAsBoolean());
    }

    /// Replaces the waiting messages by their encoding, which it retains.
    void replaceWaiting(List<ByteBuf> buffers) {
        for (ByteBuf buffer : buffers) {
            encoded.add(buffer.retain());
            encodedBytes += buffer.readableBytes();
        }
        forgetMessages();
    }

    /// Adds the new buffers to [#waitingBytes], once all their holders are known.
    ///
    /// @param bytesMax with longer messages than this, shared or not, the subscriber overflows
    void countEncoded(long bytesMax) {
        while (countedBuffers < encoded.size()) {
            partBytes += BUFFER_BYTES + BufferMemory.partBytes(encoded.get(countedBuffers++));
        }
        if (encodedBytes > bytesMax) {
            overflow();
        }
    }

    /// Drops its messages for lack of memory. It cannot be closed at once, because a command is running.
    void overflow() {
        overflowed = true;
        dropWaiting();
    }

    boolean hasOverflowed() {
        return overflowed;
    }

    /// Writes that a subscription has ended.
    ///
    /// @param name null when the client wanted to end all subscriptions and had none
    public void writeEnd(ReplyWriter reply, Kind kind, @Nullable Bytes name) {
        reply.push(3);
        reply.bulk(kind.unsubscribed());
        if (name == null) {
            reply.nil();
        } else {
            reply.bulk(name.array());
        }
        reply.integer(count(kind));
    }

    /// {@return whether the caller must note that it has messages}
    boolean add(Message message) {
        if (overflowed) {
            return false;
        }
        waiting.add(message);
        boolean first = !listed;
        listed = true;
        return first;
    }

    void sendWaiting() {
        listed = false;
        if (!waiting.isEmpty() || !encoded.isEmpty()) {
            outlet.send(this::writeWaiting);
        }
    }

    /// Notifies the client that the node has ended one of its subscriptions.
    void sendEnd(Kind kind, Bytes name) {
        outlet.send(reply -> writeEnd(reply, kind, name));
    }

    void dropWaiting() {
        forgetMessages();
        if (!encoded.isEmpty()) {
            encoded.forEach(ByteBuf::release);
            encoded.clear();
            encoded.trimToSize();
            encodedBytes = 0;
            partBytes = 0;
            countedBuffers = 0;
        }
    }

    private void forgetMessages() {
        boolean wasLong = waiting.size() > KEPT_MESSAGES_MAX;
        waiting.clear();
        if (wasLong) {
            waiting.trimToSize();
        }
    }

    void close() {
        outlet.closeForMemory();
    }
}
