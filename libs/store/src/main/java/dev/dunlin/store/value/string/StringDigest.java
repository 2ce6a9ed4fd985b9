// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.string;

import com.dynatrace.hash4j.hashing.ByteAccess;
import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import dev.dunlin.formats.memory.Memory;
import java.util.HexFormat;

/// The digest of a string value: its 64-bit XXH3 hash in hexadecimal.
public final class StringDigest {
    public static final int CHARS = 16;

    private static final Hasher64 XXH3 = Hashing.xxh3_64();

    /// Reads native memory. The offset is the address.
    private static final class NativeBytes implements ByteAccess<NativeBytes> {
        static final NativeBytes ALL = new NativeBytes();

        @Override
        public byte getByte(NativeBytes data, long address) {
            return Memory.getByte(address);
        }

        @Override
        public int getInt(NativeBytes data, long address) {
            return Memory.getInt(address);
        }

        @Override
        public long getLong(NativeBytes data, long address) {
            return Memory.getLong(address);
        }
    }

    private StringDigest() {}

    /// {@return [#CHARS] digits, in lower case}
    public static String of(long address, int bytes) {
        return HexFormat.of()
                .toHexDigits(
                        XXH3.hashBytesToLong(NativeBytes.ALL, address, bytes, NativeBytes.ALL));
    }
}
