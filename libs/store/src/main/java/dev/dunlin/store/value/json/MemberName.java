// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.json;

import dev.dunlin.formats.memory.Memory;

/// The name of a member, in the order in which Redis changes members: names in ascending order, and then those that are
/// unsigned integers in descending order. The order of removal decides the order of the remaining members.
///
/// @param value the node of the member's value when the name was read
record MemberName(int value, long address, int bytes, boolean numeric, long number)
        implements Comparable<MemberName> {
    /// @param signed whether an integer may begin with `+`, as in Redis
    static MemberName of(JsonDocument document, int value, boolean signed) {
        return ofBody(
                value,
                JsonBounds.string(document.base(), document.word(value - JsonLayout.WORD_BYTES)),
                signed);
    }

    static MemberName ofBody(int value, long body, boolean signed) {
        long address = JsonLayout.stringAddress(body);
        int bytes = JsonLayout.stringBytes(body);
        int first = signed && bytes > 0 && Memory.getByte(address) == '+' ? 1 : 0;
        boolean numeric = bytes > first;
        long number = 0;
        for (int i = first; i < bytes && numeric; i++) {
            int digit = Memory.getByte(address + i) - '0';
            numeric =
                    digit >= 0
                            && digit <= 9
                            && Long.compareUnsigned(number, Long.divideUnsigned(-1L - digit, 10))
                                    <= 0;
            number = number * 10 + digit;
        }
        return new MemberName(value, address, bytes, numeric, number);
    }

    @Override
    public int compareTo(MemberName other) {
        if (numeric != other.numeric) {
            return numeric ? 1 : -1;
        }
        return numeric
                ? Long.compareUnsigned(other.number, number)
                : Memory.compare(address, bytes, other.address, other.bytes);
    }
}
