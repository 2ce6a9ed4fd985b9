// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.offheap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.memory.NativeRegion;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Plants each kind of memory fault, with each kind of access.
class CheckedMemoryTest {
    private static final int BYTES = 64;

    @AutoClose
    private final DebugAllocator allocator = new DebugAllocator(SlabAllocator.create(1 << 24));

    private final int ref = allocator.allocate(BYTES);
    private final long block = allocator.address(ref);

    @SuppressWarnings("ImmutableEnumChecker") // The lambdas have no state.
    enum Access {
        READ_BYTE(1, Memory::getByte),
        READ_SHORT(2, Memory::getShort),
        READ_INT(4, Memory::getInt),
        READ_LONG(8, Memory::getLong),
        READ_ARRAY(21, at -> Memory.copyOut(at, new byte[21], 0, 21)),
        READ_VIEW(40, at -> Memory.buffer(at, 40)),
        WRITE_BYTE(1, at -> Memory.putByte(at, (byte) 1)),
        WRITE_SHORT(2, at -> Memory.putShort(at, (short) 1)),
        WRITE_INT(4, at -> Memory.putInt(at, 1)),
        WRITE_LONG(8, at -> Memory.putLong(at, 1)),
        WRITE_ARRAY(21, at -> Memory.copyIn(new byte[21], 0, at, 21)),
        FILL(40, at -> Memory.fill(at, 40, (byte) 1)),
        COPY_UP(41, at -> Memory.copy(at, at + 1, 40)),
        COPY_DOWN(41, at -> Memory.copy(at + 1, at, 40)),
        COPY_SHORT(6, at -> Memory.copy(at, at + 1, 5));

        final int bytes;
        final LongConsumer action;

        Access(int bytes, LongConsumer action) {
            this.bytes = bytes;
            this.action = action;
        }

        void fails(long address, String why) {
            assertThatThrownBy(() -> action.accept(address))
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContaining(why);
        }
    }

    @ParameterizedTest
    @EnumSource
    void givenABlock_whenAnAccessLeavesItByOneByte_thenItFails(Access access) {
        Memory.fill(block, BYTES, (byte) 0);
        access.action.accept(block);
        access.action.accept(block + BYTES - access.bytes);

        access.fails(block - 1, "outside any block");
        access.fails(block + BYTES - access.bytes + 1, "outside any block");
        access.fails(allocator.address(Allocator.NULL), "outside any block");
        access.fails(0, "at address");
    }

    @ParameterizedTest
    @EnumSource
    void givenAFreedBlock_whenItIsUsedAfterAnotherAllocation_thenItFails(Access access) {
        Memory.fill(block, BYTES, (byte) 0);
        allocator.free(ref);
        allocator.allocate(BYTES);

        access.fails(block, "was freed");
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = "READ.*")
    void givenOneUnwrittenByte_whenItIsReadBeforeOrAfterAMove_thenItFails(Access access) {
        Memory.fill(block, access.bytes - 1, (byte) 0);
        String why = "byte " + (access.bytes - 1) + " was never written";

        access.fails(block, why);
        access.fails(allocator.address(allocator.move(ref)), why);
    }

    @ParameterizedTest
    @ValueSource(ints = {5, BYTES})
    void givenUnwrittenBytes_whenTheyAreCopiedToUncheckedMemory_thenItFails(int bytes) {
        try (var other = NativeRegion.reserve(BYTES)) {
            assertThatThrownBy(() -> Memory.copy(block, other.address(), bytes))
                    .hasMessageContaining("never written");
        }
    }

    @Test
    void givenANegativeLength_whenItIsCopiedOrAllocated_thenItFails() {
        assertThatThrownBy(() -> Memory.copy(block, block, -1)).hasMessageContaining("-1 bytes");
        assertThatThrownBy(() -> allocator.allocate(-1)).hasMessageContaining("-1 bytes");
    }

    @Test
    void givenAScratchRegion_whenAnAccessLeavesItOrFollowsItsRelease_thenItFails() {
        try (var scratch = new ScratchRegion(1 << 20)) {
            long start = scratch.address();
            Memory.putInt(start + 100, 7);
            assertThat(Memory.getInt(start + 100)).isEqualTo(7);

            Access.READ_BYTE.fails(start + 99, "never written");
            Access.WRITE_BYTE.fails(start - 1, "outside any block");
            Access.WRITE_BYTE.fails(start + (1 << 20), "outside any block");
            scratch.release(104);
            Access.READ_INT.fails(start + 100, "never written");
        }
    }

    @Test
    void givenABlock_whenItLeaksOrIsFreedTwice_thenItIsFound() {
        assertThatThrownBy(allocator::checkNoLeaks).hasMessageContaining("leaked");
        allocator.free(ref);
        assertThatThrownBy(() -> allocator.free(ref)).hasMessageContaining("not live");
        allocator.checkNoLeaks();
    }
}
