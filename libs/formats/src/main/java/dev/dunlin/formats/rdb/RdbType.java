// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The types of values in RDB versions 1 to 14, and in version 80 of Valkey. A type determines both what a value is and how it is laid out.
public enum RdbType {
    STRING(0),
    LIST(1),
    SET(2),
    /// Scores as text.
    SORTED_SET(3),
    HASH(4),
    /// Scores as eight bytes.
    SORTED_SET_2(5),
    MODULE(7),
    HASH_ZIPMAP(9),
    LIST_ZIPLIST(10),
    SET_INTSET(11),
    SORTED_SET_ZIPLIST(12),
    HASH_ZIPLIST(13),
    LIST_QUICKLIST(14),
    STREAM(15),
    HASH_LISTPACK(16),
    SORTED_SET_LISTPACK(17),
    LIST_QUICKLIST_2(18),
    STREAM_2(19),
    SET_LISTPACK(20),
    STREAM_3(21),
    /// A hash whose fields may expire, as release candidates of Redis 7.4 wrote it.
    HASH_METADATA_PRE_GA(22),
    HASH_LISTPACK_TIMED_PRE_GA(23),
    /// A hash whose fields may expire, each with its expiry time. It belongs to version 12, but
    /// newer servers read it in a file of any version.
    HASH_METADATA(24),
    HASH_LISTPACK_TIMED(25),
    /// A stream that ends with its idempotency state, since Redis 8.6.
    STREAM_4(26),
    /// Same, and each group ends with the entries that XNACK has released, since Redis 8.8.
    STREAM_5(27),
    /// An array, since Redis 8.8: [ArrayElements].
    ARRAY(28),
    /// A hash whose fields may expire, as Valkey 9 writes it. In files of Redis, the code means something else.
    HASH_TIMED_VALKEY(22);

    private static final @Nullable RdbType[] BY_CODE = byCode();

    private final int code;

    RdbType(int code) {
        this.code = code;
    }

    /// {@return the byte that stands for this type in a file}
    public int code() {
        return code;
    }

    /// {@return the type with this code, or null when there is none}
    ///
    /// @param version of the file or payload
    static @Nullable RdbType ofCode(int code, int version) {
        if (version == RdbReader.VERSION_VALKEY && code >= HASH_TIMED_VALKEY.code) {
            return code == HASH_TIMED_VALKEY.code ? HASH_TIMED_VALKEY : null;
        }
        if (code >= STREAM_4.code && version < RdbReader.VERSION_REDIS_8_6) {
            return null;
        }
        return code >= 0 && code < BY_CODE.length ? BY_CODE[code] : null;
    }

    private static @Nullable RdbType[] byCode() {
        RdbType[] all = values();
        var types =
                new @Nullable
                        RdbType[Arrays.stream(all).mapToInt(RdbType::code).max().orElse(0) + 1];
        for (RdbType type : all) {
            if (type != HASH_TIMED_VALKEY) {
                types[type.code] = type;
            }
        }
        return types;
    }
}
