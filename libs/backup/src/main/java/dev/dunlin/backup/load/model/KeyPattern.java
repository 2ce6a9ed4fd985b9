// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.formats.codec.Glob;

/// A pattern for keys, as in SCAN MATCH.
///
/// Thread: any.
public final class KeyPattern {
    private final Glob glob;

    public KeyPattern(String pattern) {
        glob = new Glob(pattern.getBytes(UTF_8));
    }

    public synchronized boolean matches(byte[] key) {
        return glob.matchesAll() || glob.matches(key);
    }
}
