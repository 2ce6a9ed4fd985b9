// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.args;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.HeapBudget;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.number.Decimal;
import dev.dunlin.node.resp.Requests;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.KeySlot;
import dev.dunlin.store.offheap.HashIndex;
import dev.dunlin.store.value.stream.Texts;

/// The arguments of the running command, as addresses and lengths in native memory. Argument 0 is the command's name.
///
/// Valid only while the handler runs. A handler must copy what is needed for longer.
///
/// Thread: owned by the node's loop.
public final class Args implements Requests.Binder, Texts {
    /// A text argument is decoded, and often converted to lower case or quoted in an error.
    private static final int TEXT_COPIES = 8;

    private static final int UNCHECKED_ARGUMENTS = 4096;

    private final HashIndex index;
    private final boolean slotted;

    private long[] addresses = new long[0];
    private int[] lengths = new int[0];
    private int offset;
    private int count;
    private int prefixWords;

    /// The argument whose hash and slot are known, or -1.
    private int knownKey = -1;

    private long knownHash;
    private int knownSlot;

    /// @param slotted whether keys are spread over 16,384 slots; if not, all belong to slot 0
    public Args(HashIndex index, boolean slotted) {
        this.index = index;
        this.slotted = slotted;
    }

    /// Switches to another command. The arrays are not copied.
    @Override
    public void bind(long[] argumentAddresses, int[] argumentLengths, int first, int arguments) {
        addresses = argumentAddresses;
        lengths = argumentLengths;
        offset = first;
        count = arguments;
        prefixWords = 0;
        knownKey = -1;
    }

    /// Switches to the command that follows an [OncePrefix]. The words of the prefix get negative positions.
    void skipPrefix(int words) {
        bindFrom(this, words);
        prefixWords = words;
    }

    /// {@return how many words of an [OncePrefix] precede the command's name}
    public int prefixWords() {
        return prefixWords;
    }

    /// Switches to the command that `other` holds. Afterwards `other` may be bound to another one.
    public void bind(Args other) {
        bind(other.addresses, other.lengths, other.offset, other.count);
    }

    /// Switches to a command that is contained in the arguments of `other`, as in COMMAND GETKEYS. Its name is argument `first`.
    public void bindFrom(Args other, int first) {
        bind(other.addresses, other.lengths, other.offset + first, other.count - first);
    }

    /// Sets the hash and slot of one argument, which the caller has computed before, so that they
    /// are not computed again.
    public void cacheKeyHash(int argument, long hash, int slot) {
        knownKey = argument;
        knownHash = hash;
        knownSlot = slot;
    }

    /// {@return number of arguments, the command's name included}
    public int count() {
        return count;
    }

    @Override
    public long address(int argument) {
        return addresses[offset + argument];
    }

    /// {@return length in bytes}
    @Override
    public int bytes(int argument) {
        return lengths[offset + argument];
    }

    /// {@return about how many bytes the request has} A guess: arguments usually follow each other in memory, but not always.
    public long span() {
        return Math.max(0, address(count - 1) + bytes(count - 1) - address(0));
    }

    /// {@return whether the request has so many arguments or bytes that copies of them must be counted}
    public boolean isLong() {
        return count > UNCHECKED_ARGUMENTS || span() >= HeapBudget.UNCHECKED_BYTES;
    }

    /// {@return the hash of a key}
    public long hash(int argument) {
        return argument == knownKey ? knownHash : index.hash(address(argument), bytes(argument));
    }

    /// {@return the table that a key belongs to: its hash slot in cluster mode, else 0}
    public int slot(int argument) {
        return argument == knownKey ? knownSlot : slotOf(address(argument), bytes(argument));
    }

    /// {@return the table that a key belongs to}
    public int slotOf(long address, int bytes) {
        return slotted ? KeySlot.of(address, bytes) : 0;
    }

    /// {@return whether two arguments are the same bytes}
    public boolean same(int left, int right) {
        return bytes(left) == bytes(right)
                && Memory.equal(address(left), address(right), bytes(left));
    }

    /// {@return whether the argument is this word, in any case}
    ///
    /// @param lowerCase the word in lower case, ASCII
    public boolean is(int argument, String lowerCase) {
        int length = bytes(argument);
        if (length != lowerCase.length()) {
            return false;
        }
        long address = address(argument);
        for (int i = 0; i < length; i++) {
            int c = Memory.getByte(address + i);
            if (c >= 'A' && c <= 'Z') {
                c += 'a' - 'A';
            }
            if (c != lowerCase.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    /// {@return the argument as a 64-bit integer}
    ///
    /// @throws CommandException with the usual error when the argument is not such an integer
    public long longAt(int argument) {
        return longAt(argument, RespError.NOT_AN_INTEGER);
    }

    /// {@return the argument as a 64-bit integer}
    ///
    /// @throws CommandException with `error` when the argument is not such an integer
    public long longAt(int argument, RespError error) {
        long address = address(argument);
        int length = bytes(argument);
        if (!Decimal.isLong(address, length)) {
            throw new CommandException(error);
        }
        return Decimal.parseLong(address, length);
    }

    /// {@return the argument as an integer between two bounds, inclusive}
    ///
    /// @throws CommandException with `error` when the argument is not such an integer
    public int intAt(int argument, int min, int max, RespError error) {
        long value = longAt(argument, error);
        if (value < min || value > max) {
            throw new CommandException(error);
        }
        return (int) value;
    }

    /// {@return the argument as an integer of 32 bits}
    ///
    /// @throws CommandException with the usual error when the argument is not such an integer
    public int intAt(int argument) {
        long value = longAt(argument);
        if (value < Integer.MIN_VALUE || value > Integer.MAX_VALUE) {
            throw new CommandException(RespError.outOfRange(Integer.MIN_VALUE, Integer.MAX_VALUE));
        }
        return (int) value;
    }

    /// {@return a copy of the argument's bytes}
    public byte[] copy(int argument) {
        return HeapRoom.copy(address(argument), bytes(argument));
    }

    /// {@return the argument as text}
    public String text(int argument) {
        HeapRoom.require((long) TEXT_COPIES * bytes(argument));
        return new String(copy(argument), UTF_8);
    }

    /// {@return the first bytes of the argument, with one character for each}
    public String bytesAsText(int argument, int bytesMax) {
        int length = Math.min(bytes(argument), bytesMax);
        HeapRoom.require((long) TEXT_COPIES * length);
        return new String(HeapRoom.copy(address(argument), length), ISO_8859_1);
    }

    /// {@return copies of all arguments}
    public byte[][] copyAll() {
        byte[][] all = new byte[count][];
        for (int i = 0; i < count; i++) {
            all[i] = copy(i);
        }
        return all;
    }
}
