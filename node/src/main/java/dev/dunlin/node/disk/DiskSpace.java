// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.disk;

/// One measurement of a file system.
///
/// @param freeBytes what this process may still write
/// @param totalBytes 0 if the file system cannot be asked
public record DiskSpace(long freeBytes, long totalBytes) {
    public static final DiskSpace UNKNOWN = new DiskSpace(0, 0);

    boolean isKnown() {
        return totalBytes > 0;
    }
}
