// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.memory;

import org.jspecify.annotations.Nullable;

/// Finds the [Shadow] of an address in constant time. Only a process with checked memory loads it.
///
/// Thread: any. Readers take no lock: the lists are immutable, and a region is added before anybody has its addresses.
final class ShadowTable {
    private static final int GIB_SHIFT = 30;

    // No memory is mapped outside these addresses.
    private static final long ADDRESS_MIN = 1 << 12;
    private static final long ADDRESS_END = 1L << 48;

    private record Link(Shadow shadow, long start, long end, @Nullable Link next) {}

    /// For each GiB of the address space, the regions that overlap it.
    private static final @Nullable Link[] REGIONS = new Link[gib(ADDRESS_END)];

    private ShadowTable() {}

    /// {@return the shadow in which a range starts; null if there is none, or if the range is empty}
    ///
    /// @throws AssertionError if the range cannot be memory
    static @Nullable Shadow find(long address, long count) {
        if (count == 0) {
            return null;
        }
        if (count < 0 || address < ADDRESS_MIN || address >= ADDRESS_END) {
            throw new AssertionError(
                    "checked memory: access to " + count + " bytes at address " + address);
        }
        for (Link link = REGIONS[gib(address)]; link != null; link = link.next) {
            if (address >= link.start && address < link.end) {
                return link.shadow;
            }
        }
        return null;
    }

    static synchronized void add(Shadow shadow, long start, long bytes) {
        for (int i = gib(start); i <= gib(start + bytes - 1); i++) {
            REGIONS[i] = new Link(shadow, start, start + bytes, REGIONS[i]);
        }
    }

    static synchronized void remove(Shadow shadow, long start, long bytes) {
        for (int i = gib(start); i <= gib(start + bytes - 1); i++) {
            Link others = null;
            for (Link link = REGIONS[i]; link != null; link = link.next) {
                if (!link.shadow.equals(shadow)) {
                    others = new Link(link.shadow, link.start, link.end, others);
                }
            }
            REGIONS[i] = others;
        }
    }

    private static int gib(long address) {
        return (int) (address >>> GIB_SHIFT);
    }
}
