// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

/// What a reader accepts from a file at most.
///
/// @param stringBytesMax the longest key, string, field, member or blob, in bytes
/// @param databases database numbers must be below this
/// @param checksum whether the checksum at the end of a file is verified (`rdbchecksum`)
/// @param newerVersions whether a version that is newer than all known ones is read like the newest (`rdb-version-check relaxed`)
public record RdbLimits(
        int stringBytesMax, int databases, boolean checksum, boolean newerVersions) {
    /// No string can be longer: this is the longest array that every JVM supports.
    public static final int STRING_BYTES_MAX = Integer.MAX_VALUE - 64;

    /// Redis's defaults: strings of up to 512 MiB, 16 databases, checksum on.
    public static final RdbLimits DEFAULT = new RdbLimits(512 << 20, 16, true);

    /// Accepts only the known versions.
    public RdbLimits(int stringBytesMax, int databases, boolean checksum) {
        this(stringBytesMax, databases, checksum, false);
    }

    public RdbLimits {
        if (stringBytesMax < 0 || stringBytesMax > STRING_BYTES_MAX) {
            throw new IllegalArgumentException("stringBytesMax " + stringBytesMax);
        }
        if (databases < 1) {
            throw new IllegalArgumentException("databases " + databases);
        }
    }
}
