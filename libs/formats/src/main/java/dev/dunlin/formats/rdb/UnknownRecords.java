// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import java.io.IOException;

/// Refuses a record whose code the reader does not know. Its length is unknown too, so nothing after it can be read.
///
/// Up to Redis 8.8 and Valkey 9.1 all codes are known, so another one means damage. In a later version it is taken for
/// a feature, which is named if it has been announced.
///
/// @param version that of the file or payload
/// @param layout the known version as which it is read
record UnknownRecords(RdbDecoder decoder, int version, int layout) {
    private static final String NEXT_STEP =
            "remove that data on the source, use a newer Dunlin,"
                    + " or copy the keys with a tool that sends ordinary commands";

    /// Types count up from 0, and opcodes down from 255. A type is followed by a key.
    private static final int TYPE_CODE_MAX = 127;

    /// It has no content, and stands right before the type of its key.
    private static final int BLESS = 241;

    /// {@return the error for a code in a file} It reads the key, if the record has one.
    RdbFormatException inFile(int code) throws IOException {
        if (knowsAllCodes()) {
            return decoder.corrupt("unknown type or opcode " + code);
        }
        int type = code == BLESS && isAfterRedis810() ? decoder.input().readByte() : code;
        if (type > TYPE_CODE_MAX) {
            return new RdbFormatException(
                    decoder.input().offset(),
                    "the data has a record with "
                            + describe(code)
                            + ", which Dunlin does not support",
                    NEXT_STEP);
        }
        decoder.key(decoder.readString());
        return ofValue(code);
    }

    /// {@return the error for the first byte of a payload}
    RdbFormatException inPayload(int code) {
        return knowsAllCodes() ? decoder.corrupt("unknown type " + code) : ofValue(code);
    }

    private RdbFormatException ofValue(int code) {
        return decoder.unsupported(new Unsupported("has " + describe(code), NEXT_STEP));
    }

    private boolean knowsAllCodes() {
        return version == layout && version != RdbReader.VERSION_REDIS_8_10;
    }

    private boolean isAfterRedis810() {
        return layout != RdbReader.VERSION_VALKEY && version > RdbReader.VERSION_REDIS_8_10;
    }

    private String describe(int code) {
        return (code > TYPE_CODE_MAX ? "the opcode " : "the type ")
                + code
                + " of RDB version "
                + version
                + feature(code);
    }

    private String feature(int code) {
        if (layout == RdbReader.VERSION_VALKEY) {
            return switch (code) {
                case 23 -> " (a path hash)";
                case 242 -> " (commands inside a sync without fork)";
                default -> "";
            };
        }
        if (!isAfterRedis810()) {
            return "";
        }
        return switch (code) {
            case 33 -> " (a Roaring bitmap)";
            case 34, 35 -> " (a set with member TTLs)";
            case 36 -> " (a GCRA rate limiter)";
            case BLESS -> " (BLESS NO-EVICT)";
            default -> "";
        };
    }
}
