// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.check;

import java.util.List;

/// Estimates the memory of one hash, set or sorted set in a Dunlin node with the default limits for packed values.
///
/// It counts both forms, because any element can turn all earlier ones into those of a table.
///
/// Thread: that of its [Footprint].
final class CollectionSize {
    private static final int PACKED_MEMBERS_MAX = 128;

    /// Also the limit of a set of integers.
    private static final int PACKED_FIELDS_MAX = 512;

    private static final int PACKED_WORD_BYTES_MAX = 64;
    private static final int HEADER_BYTES = 8;
    private static final int INDEX_BYTES = 7;

    /// A load adds members in no order, which leaves the nodes of the tree about two thirds full.
    private static final int TREE_BYTES = 21;

    /// Members that arrived in the order of their scores had full nodes on the source.
    private static final int FULL_TREE_BYTES = 13;

    /// Up to this size, the allocator has a block for each multiple of 8 bytes.
    private static final int FINE_BYTES_MAX = 1024;

    private long elements;
    private long scored;
    private long packedElementsMax = PACKED_FIELDS_MAX;
    private long packedBytes;
    private long tableBytes;

    /// {@return whether the command adds to such a collection} Any other is not counted.
    boolean add(String name, List<byte[]> command) {
        switch (name) {
            case "SADD" -> command.subList(2, command.size()).forEach(this::addMember);
            case "HMSET" -> {
                for (int i = 2; i + 1 < command.size(); i += 2) {
                    addField(command.get(i), command.get(i + 1));
                }
            }
            case "ZADD" -> {
                for (int i = 2; i + 1 < command.size(); i += 2) {
                    addScored(command.get(i), command.get(i + 1));
                }
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    long bytes() {
        return elements > packedElementsMax ? tableBytes : Footprint.rounded(packedBytes);
    }

    /// {@return how much more memory it may need than on its source}
    long growthBytes() {
        return elements > packedElementsMax ? scored * (TREE_BYTES - FULL_TREE_BYTES) : 0;
    }

    private void addMember(byte[] member) {
        int packed = member.length;
        if (isInteger(member)) {
            // It takes 2, 4 or 8 bytes, and needs no length.
            packed = (packed <= 4 ? 2 : packed <= 9 ? 4 : 8) - Footprint.PACKED_ELEMENT_BYTES;
        } else {
            packedElementsMax = Math.min(packedElementsMax, PACKED_MEMBERS_MAX);
        }
        addElement(member.length, packed, member.length);
    }

    private void addField(byte[] field, byte[] value) {
        long bytes = (long) field.length + value.length;
        addElement(Math.max(field.length, value.length), bytes, bytes);
    }

    private void addScored(byte[] score, byte[] member) {
        packedElementsMax = Math.min(packedElementsMax, PACKED_MEMBERS_MAX);
        long packed = (long) member.length + score.length;
        addElement(member.length, packed, (long) member.length + Double.BYTES);
        tableBytes += TREE_BYTES;
        scored++;
    }

    private void addElement(int longestWord, long packed, long inTable) {
        elements++;
        if (longestWord > PACKED_WORD_BYTES_MAX) {
            packedElementsMax = 0;
        }
        packedBytes += packed + Footprint.PACKED_ELEMENT_BYTES;
        long block = HEADER_BYTES + inTable;
        tableBytes +=
                INDEX_BYTES
                        + (block > FINE_BYTES_MAX
                                ? Footprint.rounded(block)
                                : Math.ceilDiv(block, Long.BYTES) * Long.BYTES);
    }

    private static boolean isInteger(byte[] word) {
        for (int i = word.length > 1 && word[0] == '-' ? 1 : 0; i < word.length; i++) {
            if (word[i] < '0' || word[i] > '9') {
                return false;
            }
        }
        return true;
    }
}
