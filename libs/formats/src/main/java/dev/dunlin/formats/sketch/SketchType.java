// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.sketch;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The types of values that answer questions approximately, in little memory. Redis has them in its module RedisBloom.
///
/// In a node, such a value is one block of memory without references, so it is copied,
/// moved and freed like a string:
///
/// ```
/// | code u8 | field i64 | field i64 | bytes i64, bytes... | field i64 | ...
/// ```
///
/// The fields are those that the module writes to RDB files, in the same order, so one table describes both forms.
public enum SketchType {
    /// Items, filters, options, growth; for each filter: capacity, error rate, hashes, bits per item, bits, log2 of the bits or
    /// 0, the bits themselves, items.
    BLOOM_FILTER(1, "MBbloom--", 4, new Part("uuuu"), new Part("ududuusu", 1)),

    /// Width, depth, count of all items, counters.
    COUNT_MIN_SKETCH(2, "CMSk-TYPE", 0, new Part("uuus")),

    /// Leaders, width, depth, decay, cells, leaders; then the name of each leader.
    TOP_K(3, "TopK-TYPE", 0, new Part("uuudss"), new Part("s", 0)),

    /// Filters, buckets of the first, items, deleted items, bucket size, iterations, expansion; for each filter: buckets and their
    /// bytes.
    CUCKOO_FILTER(4, "MBbloomCF", 4, new Part("uuuuuuu"), new Part("us", 0)),

    /// Compression, min, max, room for nodes, merged nodes, new nodes, merges, merged weight, new weight; the means of the nodes,
    /// then their weights.
    T_DIGEST(5, "TDIS-TYPE", 0, new Part("ddduuuudd"), new Part("d", 4, 3), new Part("d", 4, 3));

    /// No value may be longer, as no string may. So each can be dumped, and sent to another node.
    public static final int BYTES_MAX = 512 << 20;

    /// Where the first field is, after the type code.
    public static final int FIRST = 1;

    private static final String NAME_LETTERS =
            "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
    private static final int VERSION_BITS = 10;

    private static final SketchType[] ALL = values();

    private final int code;
    private final String typeName;
    private final long moduleId;

    @SuppressWarnings("ImmutableEnumChecker") // It is made by `List.of`.
    private final List<Part> parts;

    SketchType(int code, String typeName, int version, Part... parts) {
        this.code = code;
        this.typeName = typeName;
        this.moduleId = moduleId(typeName, version);
        this.parts = List.of(parts);
    }

    /// Fields that follow each other, once or several times.
    ///
    /// @param fields a letter for each: `u` unsigned, `d` double, `s` string
    /// @param countField position of the field that says how often they come, or -1 for once
    /// @param roomField position of the field that says for how many there is room in memory, or -1 if it is for just as many. The
    /// rest is zero, and not in files
    public record Part(String fields, int countField, int roomField) {
        Part(String fields) {
            this(fields, -1);
        }

        Part(String fields, int countField) {
            this(fields, countField, -1);
        }
    }

    /// {@return the first byte of such a value}
    public int code() {
        return code;
    }

    /// {@return the name that TYPE replies}
    public String typeName() {
        return typeName;
    }

    /// {@return what such a value begins with in an RDB file: the type's name and the version of its encoding}
    public long moduleId() {
        return moduleId;
    }

    public List<Part> parts() {
        return parts;
    }

    /// {@return the type of a value with this first byte}
    public static SketchType ofCode(int code) {
        return ALL[code - 1];
    }

    /// {@return the type that begins with this number in an RDB file, or null if there is none}
    public static @Nullable SketchType ofModuleId(long id) {
        for (SketchType type : ALL) {
            if (type.moduleId == id) {
                return type;
            }
        }
        return null;
    }

    /// Nine letters of six bits, then the version.
    private static long moduleId(String name, int version) {
        long id = 0;
        for (int i = 0; i < name.length(); i++) {
            id = id << 6 | NAME_LETTERS.indexOf(name.charAt(i));
        }
        return id << VERSION_BITS | version;
    }
}
