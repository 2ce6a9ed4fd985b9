// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.data;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// One key whose elements are the items.
public enum LargeKey implements Shape {
    LIST,
    HASH,
    SORTED_SET,
    /// A change deletes an entry.
    STREAM,
    /// A group's pending entries, and their stream. A change acknowledges an entry.
    PENDING;

    private static final int VALUE_BYTES = 24;
    private static final int CONSUMERS = 8;
    private static final String GROUP = "workers";

    private final String key = Keys.named(name().toLowerCase(Locale.ROOT));

    @Override
    public List<Request> create(int first) {
        return switch (this) {
            case LIST -> List.of(forBlock("RPUSH", first, i -> List.of(value(i, 0))));
            case HASH -> List.of(forBlock("HSET", first, i -> List.of(member(i), value(i, 0))));
            case SORTED_SET ->
                    List.of(forBlock("ZADD", first, i -> List.of(score(i, 0), member(i))));
            case STREAM -> addEntries(first);
            case PENDING -> {
                List<Request> requests = new ArrayList<>(addEntries(first));
                if (first == 0) {
                    requests.add(request("XGROUP", "CREATE", key, GROUP, 0));
                }
                requests.add(
                        request(
                                "XREADGROUP",
                                "GROUP",
                                GROUP,
                                consumer(first),
                                "STREAMS",
                                key,
                                ">"));
                yield requests;
            }
        };
    }

    @Override
    public Request change(int item, int version) {
        return switch (this) {
            case LIST -> request("LSET", key, item, value(item, version));
            case HASH -> request("HSET", key, member(item), value(item, version));
            case SORTED_SET -> request("ZADD", key, score(item, version), member(item));
            case STREAM -> request("XDEL", key, id(item));
            case PENDING -> request("XACK", key, GROUP, id(item));
        };
    }

    @Override
    public List<Request> read(int first, IntUnaryOperator versions) {
        int last = first + BLOCK_ITEMS - 1;
        Stream<byte[]> values = block(first).mapToObj(i -> value(i, versions.applyAsInt(i)));
        IntStream unchanged = block(first).filter(i -> versions.applyAsInt(i) == 0);
        return switch (this) {
            case LIST -> List.of(request("LRANGE", key, first, last).expecting(values.toList()));
            case HASH ->
                    List.of(
                            forBlock("HMGET", first, i -> List.of(member(i)))
                                    .expecting(values.toList()));
            case SORTED_SET -> {
                List<String> scored = new ArrayList<>();
                block(first)
                        .forEach(i ->
                                Collections.addAll(
                                        scored, member(i), score(i, versions.applyAsInt(i))));
                yield List.of(request("ZRANGE", key, first, last, "WITHSCORES").expecting(scored));
            }
            case STREAM -> List.of(readEntries(first, last, unchanged));
            case PENDING -> {
                // The third field is the idle time.
                List<?> pending =
                        unchanged
                                .mapToObj(i -> List.of(id(i), consumer(i), Request.ANY, 1))
                                .toList();
                yield List.of(
                        readEntries(first, last, block(first)),
                        request("XPENDING", key, GROUP, id(first), id(last), BLOCK_ITEMS)
                                .expecting(pending));
            }
        };
    }

    @Override
    public List<Request> count(int items, int changedItems) {
        return switch (this) {
            case LIST -> List.of(request("LLEN", key).expecting(items));
            case HASH -> List.of(request("HLEN", key).expecting(items));
            case SORTED_SET -> List.of(request("ZCARD", key).expecting(items));
            case STREAM -> List.of(request("XLEN", key).expecting(items - changedItems));
            case PENDING ->
                    List.of(
                            request("XLEN", key).expecting(items),
                            request("XPENDING", key, GROUP)
                                    .expecting(
                                            List.of(
                                                    items - changedItems,
                                                    Request.ANY,
                                                    Request.ANY,
                                                    Request.ANY)));
        };
    }

    @Override
    public int keys(int items) {
        return 1;
    }

    private List<Request> addEntries(int first) {
        return block(first)
                .mapToObj(i -> request("XADD", key, id(i), "order", value(i, 0)))
                .toList();
    }

    private Request readEntries(int first, int last, IntStream present) {
        List<?> entries =
                present.mapToObj(i -> List.of(id(i), List.of("order", value(i, 0)))).toList();
        return request("XRANGE", key, id(first), id(last)).expecting(entries);
    }

    private Request forBlock(String command, int first, IntFunction<List<Object>> arguments) {
        List<Object> words = new ArrayList<>(List.of(command, key));
        block(first).forEach(i -> words.addAll(arguments.apply(i)));
        return Request.of(Keys.FIRST_SLOT, words);
    }

    private static Request request(Object... words) {
        return Request.of(Keys.FIRST_SLOT, words);
    }

    private static IntStream block(int first) {
        return IntStream.range(first, first + BLOCK_ITEMS);
    }

    private static byte[] value(int item, int version) {
        return Keys.value(item, version, VALUE_BYTES);
    }

    /// A change keeps the member's rank.
    private static String score(int item, int version) {
        return Long.toString(item * (Model.VERSION_MAX + 1L) + version);
    }

    private static String member(int item) {
        return "member:" + item;
    }

    private static String id(int item) {
        return item + "-1";
    }

    private static String consumer(int item) {
        return "worker" + (item / BLOCK_ITEMS % CONSUMERS);
    }
}
