// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.encoding;

import dev.dunlin.formats.memory.Memory;

/// Checks whether bytes from outside are a listpack, and if not, says what is wrong and where.
///
/// Everything in [Listpack] trusts its blob, so a blob from outside must be checked here first. The shallow check looks only at
/// the frame, as Redis does by default when it loads a file. The deep check looks at every element; only a blob that has passed
/// it is safe to walk.
public sealed interface ListpackCheck {
    /// The blob is sound. The shallow check takes `count` from the header (65535: unknown).
    record Sound(int count) implements ListpackCheck {}

    /// The blob must not be used.
    record Broken(Defect defect, long offset) implements ListpackCheck {}

    /// What can be wrong with a listpack.
    enum Defect {
        /// There is not even room for the header and the end mark.
        TOO_SHORT,
        /// The blob is longer than [Listpack#BYTES_MAX].
        TOO_LONG,
        /// The size in the header is not the size of the blob.
        WRONG_SIZE,
        /// The last byte is not the end mark.
        NO_END_MARK,
        /// There is an end mark before the last byte.
        EARLY_END_MARK,
        /// A lead byte has no meaning.
        UNKNOWN_ENCODING,
        /// An element, with its back length, reaches past the end.
        ELEMENT_PAST_END,
        /// The back length of an element is not its size, or is not in its shortest form.
        WRONG_BACK_LENGTH,
        /// The count in the header is not the number of elements.
        WRONG_COUNT
    }

    /// {@return whether the frame of the blob is sound: its size and its end mark}
    static ListpackCheck shallow(long listpack, long bytes) {
        if (bytes < Listpack.EMPTY_BYTES) {
            return new Broken(Defect.TOO_SHORT, bytes);
        }
        if (bytes > Listpack.BYTES_MAX) {
            return new Broken(Defect.TOO_LONG, bytes);
        }
        if ((Memory.getInt(listpack) & 0xffffffffL) != bytes) {
            return new Broken(Defect.WRONG_SIZE, 0);
        }
        if ((Memory.getByte(listpack + bytes - 1) & 0xff) != ListpackEncoding.END) {
            return new Broken(Defect.NO_END_MARK, bytes - 1);
        }
        return new Sound(Memory.getShort(listpack + Listpack.COUNT_OFFSET) & 0xffff);
    }

    /// {@return whether every element of the blob is sound as well, and how many there are}
    static ListpackCheck deep(long listpack, long bytes) {
        ListpackCheck frame = shallow(listpack, bytes);
        if (!(frame instanceof Sound(int stated))) {
            return frame;
        }
        long end = listpack + bytes - 1;
        long entry = listpack + Listpack.HEADER_BYTES;
        int count = 0;
        while (entry < end) {
            int lead = Memory.getByte(entry) & 0xff;
            if (lead == ListpackEncoding.END) {
                return new Broken(Defect.EARLY_END_MARK, entry - listpack);
            }
            if (end - entry < ListpackEncoding.headerBytes(lead)) {
                return new Broken(Defect.ELEMENT_PAST_END, entry - listpack);
            }
            long encoded = ListpackEncoding.encodedBytes(entry, lead);
            if (encoded == ListpackEncoding.INVALID) {
                return new Broken(Defect.UNKNOWN_ENCODING, entry - listpack);
            }
            int back = ListpackEncoding.backlenBytes(encoded);
            if (encoded + back > end - entry) {
                return new Broken(Defect.ELEMENT_PAST_END, entry - listpack);
            }
            // The first byte of the back length has bit 7 clear, so reading backwards stops there
            // at the latest, and never reads anything before the element.
            if ((Memory.getByte(entry + encoded) & 0x80) != 0
                    || ListpackEncoding.readBacklen(entry + encoded + back - 1) != encoded) {
                return new Broken(Defect.WRONG_BACK_LENGTH, entry - listpack);
            }
            entry += encoded + back;
            count++;
        }
        if (stated != Listpack.COUNT_UNKNOWN && stated != count) {
            return new Broken(Defect.WRONG_COUNT, Listpack.COUNT_OFFSET);
        }
        return new Sound(count);
    }
}
