// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.store;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/// The hash functions that every Java has.
public final class Digests {
    private Digests() {}

    public static MessageDigest sha256() {
        return named("SHA-256");
    }

    static MessageDigest md5() {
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
