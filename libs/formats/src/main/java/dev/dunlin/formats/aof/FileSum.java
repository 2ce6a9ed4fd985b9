// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.aof;

/// The size and checksum of a file, or of its first bytes.
public record FileSum(long bytes, int crc32c) {
    public static FileSum of(byte[] content) {
        var checksum = new AofChecksum();
        checksum.update(content, 0, content.length);
        return checksum.sum();
    }
}
