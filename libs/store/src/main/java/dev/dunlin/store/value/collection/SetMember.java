// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.collection;

import dev.dunlin.formats.number.Decimal;
import dev.dunlin.store.offheap.HashIndex;
import dev.dunlin.store.value.encoding.ListpackElement;

/// A member of a set, or something that may become one: a text in native memory, or an integer.
///
/// A flyweight: set it, use it, set it again. Its text, its integer and its hash are computed when they are first needed and then
/// kept, because a member of one set is often looked up in many others.
///
/// Thread: owned by the node's loop.
public final class SetMember {
    /// Room for the text of an integer.
    static final int DIGITS_BYTES = 24;

    private final HashIndex index;
    private final long digits;

    /// 0 while only the integer is known.
    private long address;

    private int bytes;
    private boolean examined;
    private boolean integer;
    private long value;
    private boolean hashed;
    private long hash;

    /// Where the member is in its set, for [SetValue#show].
    private int place;

    /// @param digits [#DIGITS_BYTES] bytes of native memory that nothing else uses
    SetMember(HashIndex index, long digits) {
        this.index = index;
        this.digits = digits;
    }

    /// Refers to a text in native memory, which must stay in place as long as this is used.
    public SetMember ofText(long textAddress, int textBytes) {
        address = textAddress;
        bytes = textBytes;
        examined = false;
        hashed = false;
        return this;
    }

    SetMember at(int placeInSet) {
        place = placeInSet;
        return this;
    }

    /// Stands for the decimal text of an integer.
    public SetMember ofInteger(long number) {
        address = 0;
        examined = true;
        integer = true;
        value = number;
        hashed = false;
        return this;
    }

    /// {@return whether the text is that of a 64-bit integer}
    public boolean isInteger() {
        if (!examined) {
            examined = true;
            integer = Decimal.isLong(address, bytes);
            if (integer) {
                value = Decimal.parseLong(address, bytes);
            }
        }
        return integer;
    }

    /// {@return whether only the integer is known, and its text has not been written yet}
    public boolean isNumber() {
        return address == 0;
    }

    /// {@return the integer, when [#isInteger]}
    public long integer() {
        return value;
    }

    /// {@return the address of the text}
    public long address() {
        if (address == 0) {
            bytes = (int) (Decimal.write(digits, value) - digits);
            address = digits;
        }
        return address;
    }

    /// {@return the size of the text}
    public int bytes() {
        return address == 0 ? Decimal.length(value) : bytes;
    }

    /// {@return where the member is in its set, valid until the set changes; only for a member that a set has shown}
    public int place() {
        return place;
    }

    long hash() {
        if (!hashed) {
            hashed = true;
            hash = index.hash(address(), bytes());
        }
        return hash;
    }

    /// Sets `target` to this member.
    ListpackElement to(ListpackElement target) {
        return isInteger() ? target.ofInteger(value) : target.ofMemory(address, bytes);
    }
}
