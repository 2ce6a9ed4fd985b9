// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.crowd;

import dev.dunlin.benchmarks.scale.data.Keys;
import dev.dunlin.benchmarks.scale.data.Request;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The numbered keys or elements of a load, and commands that name many of them.
record Items(String name, int count, int itemBytes) {
    private static final int CHUNK_BYTES_MAX = 1 << 20;
    private static final int CHUNK_ITEMS_MAX = 500;

    /// Makes one command for the items from `first` to before `end`.
    interface Chunk {
        Request request(int first, int end);
    }

    Items(Load load) {
        this(Keys.named(load.kind().label()), load.items(), load.itemBytes());
    }

    static Request command(Object... words) {
        return Request.of(Keys.FIRST_SLOT, words);
    }

    /// {@return a command that ends with some words for each item}
    static Request command(List<?> start, int first, int end, IntFunction<List<?>> wordsOfItem) {
        List<Object> words = new ArrayList<>(start);
        for (int i = first; i < end; i++) {
            words.addAll(wordsOfItem.apply(i));
        }
        return command(words.toArray());
    }

    String key(int item) {
        return name + item;
    }

    /// {@return a value that begins with the item's number}
    byte[] value(int item, int version) {
        return ByteBuffer.wrap(Keys.value(item, version, itemBytes)).putInt(item).array();
    }

    List<byte[]> values(int first, int end, int version) {
        return IntStream.range(first, end).mapToObj(item -> value(item, version)).toList();
    }

    /// {@return a command for each chunk of the items from `from` on}
    Stream<Request> chunks(int from, Chunk chunk) {
        int step = Math.clamp(CHUNK_BYTES_MAX / itemBytes, 1, CHUNK_ITEMS_MAX);
        return IntStream.iterate(from, first -> first < count, first -> first + step)
                .mapToObj(first -> chunk.request(first, Math.min(count, first + step)));
    }

    /// {@return commands that add all items}
    Stream<Request> add(List<?> start, IntFunction<List<?>> wordsOfItem) {
        return chunks(0, (first, end) -> command(start, first, end, wordsOfItem));
    }

    Stream<Request> createStrings() {
        return add(List.of("MSET"), item -> List.of(key(item), value(item, 0)));
    }

    Stream<Request> readStrings(int version) {
        return chunks(
                0,
                (first, end) ->
                        command(List.of("MGET"), first, end, item -> List.of(key(item)))
                                .expecting(values(first, end, version)));
    }

    /// {@return so many GETs, of all strings in turn}
    Stream<Request> gets(int commands) {
        return IntStream.range(0, commands).mapToObj(i -> command("GET", key(i % count)));
    }

    static Stream<Request> transaction(Stream<Request> commands) {
        return Stream.concat(
                Stream.concat(Stream.of(command("MULTI")), commands), Stream.of(command("EXEC")));
    }
}
