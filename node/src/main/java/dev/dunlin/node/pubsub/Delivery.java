// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.pubsub;

import dev.dunlin.node.loop.BufferMemory;
import dev.dunlin.node.resp.ReplyWriter;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The waiting messages of all subscribers that are sent the same bytes. They are encoded once.
///
/// Thread: owned by the node's loop.
final class Delivery {
    /// The messages of a subscriber, and its protocol.
    record Content(List<Message> messages, boolean resp3) {}

    private final Content content;
    private final long bytes;
    private final List<Subscriber> receivers = new ArrayList<>(1);

    private Delivery(Content content) {
        this.content = content;
        this.bytes = content.messages.stream().mapToLong(Message::bytes).sum();
    }

    /// Encodes the waiting messages of `subscribers`, the shortest deliveries first.
    ///
    /// @param bytesMax how much new memory they may take; a subscriber whose messages do not fit overflows
    static void encodeAll(List<Subscriber> subscribers, ReplyWriter writer, long bytesMax) {
        Map<Content, Delivery> byContent = new LinkedHashMap<>();
        for (Subscriber subscriber : subscribers) {
            byContent
                    .computeIfAbsent(subscriber.waiting(), Delivery::new)
                    .receivers
                    .add(subscriber);
        }
        List<Delivery> all = new ArrayList<>(byContent.values());
        all.sort(Comparator.comparingLong(delivery -> delivery.bytes));
        // One buffer is cheapest to send. Many different deliveries share the bodies instead.
        boolean joined = all.stream().mapToLong(delivery -> delivery.bytes).sum() <= bytesMax / 4;
        long usedBytes = 0;
        for (Delivery delivery : all) {
            usedBytes += delivery.encode(writer, joined, bytesMax - usedBytes);
        }
    }

    /// {@return the new memory that it has taken}
    private long encode(ReplyWriter writer, boolean joined, long bytesMax) {
        if (bytes > bytesMax || !write(writer, joined ? Message.COPIED_BYTES_MAX : 0)) {
            receivers.forEach(Subscriber::overflow);
            return 0;
        }
        List<ByteBuf> encoded = writer.finishToKeep(joined);
        long newBytes =
                encoded.stream()
                        .filter(buffer -> !BufferMemory.isShared(buffer))
                        .mapToLong(ByteBuf::capacity)
                        .sum();
        receivers.forEach(receiver -> receiver.replaceWaiting(encoded));
        encoded.forEach(ByteBuf::release);
        return newBytes;
    }

    /// {@return whether there was memory for all messages}
    private boolean write(ReplyWriter writer, int copiedBytesMax) {
        writer.begin(content.resp3);
        try {
            content.messages.forEach(message -> message.writeTo(writer, copiedBytesMax));
            return true;
        } catch (OutOfMemoryError full) {
            BufferMemory.warnOfShortage();
            writer.finish(ByteBuf::release);
            return false;
        }
    }
}
