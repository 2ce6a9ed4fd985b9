// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.memory;

import dev.dunlin.node.config.ConfigException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// What a process knows about its memory when it starts.
///
/// @param limitBytes [#UNKNOWN] if it has no limit
/// @param givenBytes the limit that the user or the chart has named, or [#UNKNOWN]
/// @param directBytes `-XX:MaxDirectMemorySize`, or [Long#MAX_VALUE]
/// @param capped whether the user has chosen `directBytes`
public record ProcessLimit(long limitBytes, long givenBytes, long directBytes, boolean capped) {
    public static final long UNKNOWN = 0;

    private static final String VARIABLE = "DUNLIN_MEMORY";
    private static final String LIMIT_OPTION = "-Ddunlin.memoryLimit=";
    private static final String DIRECT_OPTION = "-XX:MaxDirectMemorySize=";

    /// The launcher and the chart put this after a [#DIRECT_OPTION] that the user has not chosen.
    private static final String DEFAULT_OPTION = "-Ddunlin.defaultDirectMemory";

    private static final long LIMIT_BYTES_MIN = 128L << 20;

    private static final long SIZE_BYTES_MAX = 1L << 60;

    private static final Pattern SIZE = Pattern.compile("(\\d{1,18})(?:([kmgt])(?:i?b?))?");

    /// {@return the limit from the variable, else from the JVM's options, or that of the control group if it is lower}
    ///
    /// @param variable the value of `DUNLIN_MEMORY`
    /// @param root the directory that has `proc` and `sys`
    public static ProcessLimit read(@Nullable String variable, List<String> jvmOptions, Path root)
            throws ConfigException, IOException {
        long limitBytes = UNKNOWN;
        long directBytes = Long.MAX_VALUE;
        boolean capped = false;
        for (String option : jvmOptions) {
            if (option.startsWith(DIRECT_OPTION)) {
                directBytes = size(option.substring(DIRECT_OPTION.length()));
                capped = true;
            } else if (option.equals(DEFAULT_OPTION)) {
                capped = false;
            } else if (option.startsWith(LIMIT_OPTION)) {
                limitBytes = limit("dunlin.memoryLimit", option.substring(LIMIT_OPTION.length()));
            }
        }
        if (variable != null && !variable.isBlank()) {
            limitBytes = limit(VARIABLE, variable);
        }
        long groupBytes = new ControlGroups(root).readLimit().bytes();
        return new ProcessLimit(lower(limitBytes, groupBytes), limitBytes, directBytes, capped);
    }

    /// {@return the lower of two limits, which may be [#UNKNOWN]}
    static long lower(long bytes, long otherBytes) {
        return bytes == UNKNOWN || otherBytes == UNKNOWN
                ? Math.max(bytes, otherBytes)
                : Math.min(bytes, otherBytes);
    }

    /// {@return whether buffers may use all memory that is free}
    public boolean lends() {
        return limitBytes != UNKNOWN && !capped;
    }

    private static long limit(String name, String text) throws ConfigException {
        long bytes = size(text);
        if (bytes < LIMIT_BYTES_MIN) {
            throw new ConfigException(
                    name + " must be a size of at least 128m, such as 2g, but is '" + text + "'");
        }
        return bytes;
    }

    /// {@return bytes, or -1} Units are powers of 1,024, as in the JVM's options.
    private static long size(String text) {
        Matcher size = SIZE.matcher(text.strip().toLowerCase(Locale.ROOT));
        if (!size.matches()) {
            return -1;
        }
        int shift = size.group(2) == null ? 0 : 10 * (1 + "kmgt".indexOf(size.group(2)));
        long number = Long.parseLong(size.group(1));
        return number < SIZE_BYTES_MAX >> shift ? number << shift : -1;
    }
}
