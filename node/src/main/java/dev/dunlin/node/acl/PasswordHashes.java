// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.acl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.base.Digests;
import java.security.MessageDigest;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The passwords of one user, as SHA-256 hashes in hexadecimal.
final class PasswordHashes {
    private final Set<String> hashes = new LinkedHashSet<>();

    /// Whether any password will do.
    private boolean open;

    PasswordHashes copy() {
        var copy = new PasswordHashes();
        copy.hashes.addAll(hashes);
        copy.open = open;
        return copy;
    }

    void reset(boolean toOpen) {
        hashes.clear();
        open = toOpen;
    }

    /// @param rule `>password`, `<password`, `#hash` or `!hash`
    void apply(String rule) throws RuleException {
        char sign = rule.charAt(0);
        String hash = sign == '>' || sign == '<' ? hash(rule.substring(1)) : rule.substring(1);
        if (!hash.matches("[0-9a-f]{64}")) {
            throw new RuleException(
                    "The password hash must be exactly 64 characters and contain only lowercase hexadecimal characters");
        }
        if (sign == '>' || sign == '#') {
            hashes.add(hash);
            open = false;
        } else if (!hashes.remove(hash)) {
            throw new RuleException(
                    "The password you are trying to remove from the user does not exist");
        }
    }

    /// Replaces all passwords; without any, none is needed.
    void set(List<String> passwords) {
        reset(passwords.isEmpty());
        passwords.forEach(password -> hashes.add(hash(password)));
    }

    /// Leaves only the passwords that `other` accepts too.
    void retain(PasswordHashes other) {
        if (open) {
            hashes.addAll(other.hashes);
            open = other.open;
        } else if (!other.open) {
            hashes.retainAll(other.hashes);
        }
    }

    boolean isOpen() {
        return open;
    }

    List<String> hashes() {
        return List.copyOf(hashes);
    }

    /// The time that this takes does not tell how much of a hash is right.
    boolean accepts(String password) {
        byte[] given = hash(password).getBytes(ISO_8859_1);
        return open
                || hashes.stream()
                        .anyMatch(hash -> MessageDigest.isEqual(hash.getBytes(ISO_8859_1), given));
    }

    private static String hash(String password) {
        return Digests.sha256Hex(password.getBytes(ISO_8859_1));
    }
}
