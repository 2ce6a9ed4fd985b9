// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/// The hash functions that every Java has.
public final class Digests {
    private Digests() {}

    public static MessageDigest sha256() {
        return named("SHA-256");
    }

    public static MessageDigest sha1() {
        return named("SHA-1");
    }

    public static String sha256Hex(byte[] bytes) {
        return HexFormat.of().formatHex(sha256().digest(bytes));
    }

    /// {@return a short name for a long value: the first twelve characters of [#sha256Hex]}
    public static String shortHex(byte[] bytes) {
        return sha256Hex(bytes).substring(0, 12);
    }

    public static MessageDigest md5() {
        return named("MD5");
    }

    private static MessageDigest named(String name) {
        try {
            return MessageDigest.getInstance(name);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java lacks " + name, e);
        }
    }
}
