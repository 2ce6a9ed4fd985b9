// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.secrets;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.HexFormat;

/// Reads private keys in the forms that OpenSSL writes: PKCS#8, PKCS#1 (RSA) and SEC 1 (EC), each
/// with or without a passphrase.
final class PrivateKeys {
    // Object identifiers.
    private static final String RSA = "2a864886f70d010101";
    private static final String EC = "2a8648ce3d0201";
    private static final String ED25519 = "2b6570";

    private static final int CURVE_TAG = 0xa0;

    private PrivateKeys() {}

    /// {@return the first key in `file`}
    static PrivateKey read(Path file, String passphrase) throws IOException {
        PemBlock block =
                PemBlock.read(file).stream()
                        .filter(each -> each.label().endsWith("PRIVATE KEY"))
                        .findFirst()
                        .orElseThrow(
                                () -> new IOException(file + " has no private key in PEM format"));
        boolean encrypted = EncryptedKeys.isEncrypted(block);
        if (encrypted && passphrase.isEmpty()) {
            throw new IOException("the key in " + file + " is encrypted; give its passphrase");
        }
        try {
            byte[] pkcs8 =
                    asPkcs8(
                            block.label(),
                            encrypted ? EncryptedKeys.decrypt(block, passphrase) : block.bytes());
            String algorithm =
                    switch (Der.parse(pkcs8).at(1).at(0).hex()) {
                        case RSA -> "RSA";
                        case EC -> "EC";
                        case ED25519 -> "EdDSA";
                        default ->
                                throw new NoSuchAlgorithmException("use an RSA, EC or Ed25519 key");
                    };
            return KeyFactory.getInstance(algorithm)
                    .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
        } catch (NoSuchAlgorithmException e) {
            throw new IOException("the key in " + file + " is not supported: " + e.getMessage(), e);
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(
                    "the key in "
                            + file
                            + (encrypted
                                    ? " cannot be decrypted with this passphrase"
                                    : " is damaged"),
                    e);
        }
    }

    private static byte[] asPkcs8(String label, byte[] key) {
        return switch (label) {
            case "RSA PRIVATE KEY" -> wrap(RSA, new byte[] {Der.NULL, 0}, key);
            case "EC PRIVATE KEY" ->
                    wrap(
                            EC,
                            Der.parse(key)
                                    .find(CURVE_TAG)
                                    .orElseThrow(
                                            () -> new IllegalArgumentException("no curve is named"))
                                    .content(),
                            key);
            default -> key;
        };
    }

    private static byte[] wrap(String algorithm, byte[] parameters, byte[] key) {
        byte[] version = {Der.INTEGER, 1, 0};
        byte[] identifier = Der.encode(Der.IDENTIFIER, HexFormat.of().parseHex(algorithm));
        return Der.encode(
                Der.SEQUENCE,
                version,
                Der.encode(Der.SEQUENCE, identifier, parameters),
                Der.encode(Der.OCTETS, key));
    }

    /// {@return whether the certificate verifies a signature made with the key}
    static boolean belongsTo(PrivateKey key, X509Certificate certificate) {
        try {
            var signature =
                    Signature.getInstance(
                            switch (key.getAlgorithm()) {
                                case "RSA" -> "SHA256withRSA";
                                case "EC" -> "SHA256withECDSA";
                                default -> key.getAlgorithm();
                            });
            signature.initSign(key);
            signature.update((byte) 0);
            byte[] signed = signature.sign();
            signature.initVerify(certificate.getPublicKey());
            signature.update((byte) 0);
            return signature.verify(signed);
        } catch (GeneralSecurityException ofAnotherKind) {
            return false;
        }
    }
}
