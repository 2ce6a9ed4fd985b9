// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.data;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntUnaryOperator;

/// Small keys. Of every 25, one each is a hash, a list, a set, a sorted set and a string with a TTL. The others are plain strings.
public final class MixedKeys implements Shape {
    private static final int PERIOD = 25;
    private static final int HASH = 0;
    private static final int LIST = 1;
    private static final int SET = 2;
    private static final int SORTED_SET = 3;
    private static final int WITH_TTL = 4;
    private static final long YEAR_2100_UNIX_MS = 4_102_444_800_000L;

    @Override
    public List<Request> create(int first) {
        int slot = Keys.slot(first);
        List<Request> requests = new ArrayList<>();
        List<Object> strings = new ArrayList<>(List.of("MSET"));
        for (int i = first; i < first + BLOCK_ITEMS; i++) {
            switch (i % PERIOD) {
                case HASH ->
                        requests.add(
                                Request.of(slot, "HSET", key(i), "id", i, "name", value(i, 0)));
                case LIST -> requests.add(Request.of(slot, "RPUSH", key(i), value(i, 0), i));
                case SET -> requests.add(Request.of(slot, "SADD", key(i), 0, i));
                case SORTED_SET -> requests.add(Request.of(slot, "ZADD", key(i), -1, i, 0, "last"));
                case WITH_TTL -> requests.add(change(i, 0));
                default -> Collections.addAll(strings, key(i), value(i, 0));
            }
        }
        requests.add(Request.of(slot, strings));
        return requests;
    }

    @Override
    public Request change(int item, int version) {
        int slot = Keys.slot(item);
        String key = key(item);
        byte[] value = value(item, version);
        return switch (item % PERIOD) {
            case HASH -> Request.of(slot, "HSET", key, "name", value);
            case LIST -> Request.of(slot, "LSET", key, 0, value);
            case SET -> Request.of(slot, "SREM", key, 0);
            case SORTED_SET -> Request.of(slot, "ZADD", key, version, "last");
            case WITH_TTL -> Request.of(slot, "SET", key, value, "PXAT", YEAR_2100_UNIX_MS + item);
            default -> Request.of(slot, "SET", key, value);
        };
    }

    @Override
    public List<Request> read(int first, IntUnaryOperator versions) {
        List<Request> requests = new ArrayList<>();
        List<Object> strings = new ArrayList<>(List.of("MGET"));
        List<byte[]> values = new ArrayList<>();
        for (int i = first; i < first + BLOCK_ITEMS; i++) {
            if (i % PERIOD <= WITH_TTL) {
                requests.add(readCollectionOrTtl(i, versions.applyAsInt(i)));
            }
            if (i % PERIOD >= WITH_TTL) {
                strings.add(key(i));
                values.add(value(i, versions.applyAsInt(i)));
            }
        }
        requests.add(Request.of(Keys.slot(first), strings).expecting(values));
        return requests;
    }

    private static Request readCollectionOrTtl(int item, int version) {
        int slot = Keys.slot(item);
        String key = key(item);
        String id = Integer.toString(item);
        return switch (item % PERIOD) {
            case HASH ->
                    Request.of(slot, "HGETALL", key)
                            .expecting(List.of("id", id, "name", value(item, version)));
            case LIST ->
                    Request.of(slot, "LRANGE", key, 0, -1)
                            .expecting(List.of(value(item, version), id));
            case SET ->
                    Request.of(slot, "SMEMBERS", key)
                            .expecting(version == 0 ? List.of("0", id) : List.of(id));
            case SORTED_SET ->
                    Request.of(slot, "ZRANGE", key, 0, -1, "WITHSCORES")
                            .expecting(List.of(id, "-1", "last", Integer.toString(version)));
            default -> Request.of(slot, "PEXPIRETIME", key).expecting(YEAR_2100_UNIX_MS + item);
        };
    }

    private static String key(int item) {
        return Keys.of("m", item);
    }

    private static byte[] value(int item, int version) {
        return Keys.value(item, version, 8 + item % 23);
    }
}
