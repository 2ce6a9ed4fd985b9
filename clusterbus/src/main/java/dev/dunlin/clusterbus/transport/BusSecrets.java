// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.transport;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.Invariant;
import dev.dunlin.base.secrets.SecretLines;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// The secrets of `cluster-bus-secret-file`. Two nodes trust each other if they have one in common,
/// so a secret can be replaced one node at a time.
public record BusSecrets(List<String> all) {

    public static final int COUNT_MAX = 4;
    private static final int CHARS_MIN = 16;
    private static final String MAC = "HmacSHA256";
    private static final int MAC_BYTES = 32;

    static final int PROOF_BYTES = COUNT_MAX * MAC_BYTES;

    public BusSecrets {
        all = List.copyOf(all);
    }

    /// Reads one secret from each line that is not a comment.
    public static BusSecrets read(Path file) throws IOException {
        return parse(SecretLines.read(file).all(), file.toString());
    }

    /// {@return the secrets to use after [#read] has failed: the valid ones of the file, or these if it has none}
    public BusSecrets salvage(Path file) {
        try {
            return parse(
                    SecretLines.read(file).valid(all).stream()
                            .filter(line -> line.length() >= CHARS_MIN)
                            .sorted(Comparator.comparing(line -> !all.contains(line)))
                            .limit(COUNT_MAX)
                            .toList(),
                    file.toString());
        } catch (IOException _) {
            // The failure of the read is reported.
            return this;
        }
    }

    /// @param source names the secrets in an error
    public static BusSecrets parse(List<String> lines, String source) throws IOException {
        if (lines.isEmpty()
                || lines.size() > COUNT_MAX
                || lines.stream().anyMatch(line -> line.length() < CHARS_MIN)) {
            throw new IOException(
                    "%s must have 1 to %d lines, each a secret of at least %d characters; 'openssl rand -hex 32' makes one"
                            .formatted(source, COUNT_MAX, CHARS_MIN));
        }
        return new BusSecrets(lines);
    }

    /// {@return the content of a file with these secrets}
    public String fileText() {
        return all.stream().map(SecretLines::lineOf).collect(Collectors.joining("\n", "", "\n"));
    }

    /// {@return a signature of `challenge` with each secret, followed by zeros up to
    /// [#PROOF_BYTES]}
    byte[] prove(byte[] challenge) {
        var proof = ByteBuffer.allocate(PROOF_BYTES);
        all.forEach(secret -> proof.put(sign(secret, challenge)));
        return proof.array();
    }

    /// {@return whether `proof` was made with one of these secrets}
    boolean accepts(byte[] challenge, byte[] proof) {
        boolean found = false;
        for (String secret : all) {
            byte[] expected = sign(secret, challenge);
            for (int at = 0; at < PROOF_BYTES; at += MAC_BYTES) {
                found |=
                        MessageDigest.isEqual(
                                expected, Arrays.copyOfRange(proof, at, at + MAC_BYTES));
            }
        }
        return found;
    }

    private static byte[] sign(String secret, byte[] challenge) {
        try {
            var mac = Mac.getInstance(MAC);
            mac.init(new SecretKeySpec(secret.getBytes(UTF_8), MAC));
            return mac.doFinal(challenge);
        } catch (GeneralSecurityException e) {
            throw Invariant.broken("every JDK has " + MAC, e);
        }
    }

    /// Leaves out the secrets.
    @Override
    public String toString() {
        return "count=" + all.size();
    }
}
