// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.secrets;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import javax.crypto.Cipher;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/// Decrypts keys that have a passphrase. The JDK has all the ciphers, but it reads neither
/// OpenSSL's traditional format nor PKCS#8 with Triple DES, which `openssl req` writes by default.
final class EncryptedKeys {
    // Object identifiers, from RFC 8018.
    private static final String PBES2 = "2a864886f70d01050d";
    private static final String PBKDF2 = "2a864886f70d01050c";
    private static final String HMAC_SHA1 = "2a864886f70d0207";
    private static final Map<String, String> DIGESTS =
            Map.of(
                    HMAC_SHA1,
                    "SHA1",
                    "2a864886f70d0209",
                    "SHA256",
                    "2a864886f70d020a",
                    "SHA384",
                    "2a864886f70d020b",
                    "SHA512");

    private static final int ROUNDS_MAX = 10_000_000;
    private static final int TRADITIONAL_SALT_BYTES = 8;

    private record Scheme(String name, String identifier, String algorithm, int keyBytes) {}

    private static final List<Scheme> SCHEMES =
            List.of(
                    new Scheme("AES-128-CBC", "608648016503040102", "AES", 16),
                    new Scheme("AES-192-CBC", "608648016503040116", "AES", 24),
                    new Scheme("AES-256-CBC", "60864801650304012a", "AES", 32),
                    new Scheme("DES-EDE3-CBC", "2a864886f70d0307", "DESede", 24));

    private EncryptedKeys() {}

    static boolean isEncrypted(PemBlock block) {
        return block.label().startsWith("ENCRYPTED") || !block.encryption().isEmpty();
    }

    static byte[] decrypt(PemBlock block, String passphrase) throws GeneralSecurityException {
        return block.encryption().isEmpty()
                ? pkcs8(Der.parse(block.bytes()), passphrase)
                : traditional(block, passphrase);
    }

    private static byte[] pkcs8(Der info, String passphrase) throws GeneralSecurityException {
        Der steps = info.at(0).at(1);
        if (!info.at(0).at(0).hex().equals(PBES2) || !steps.at(0).at(0).hex().equals(PBKDF2)) {
            throw unsupported();
        }
        Der derivation = steps.at(0).at(1);
        Der encryption = steps.at(1);
        Scheme scheme = scheme(each -> each.identifier().equals(encryption.at(0).hex()));
        String digest =
                DIGESTS.get(
                        derivation
                                .find(Der.SEQUENCE)
                                .map(named -> named.at(0).hex())
                                .orElse(HMAC_SHA1));
        int rounds = new BigInteger(derivation.at(1).content()).intValue();
        if (digest == null || rounds > ROUNDS_MAX) {
            throw unsupported();
        }
        var spec =
                new PBEKeySpec(
                        passphrase.toCharArray(),
                        derivation.at(0).content(),
                        rounds,
                        scheme.keyBytes() * 8);
        byte[] key =
                SecretKeyFactory.getInstance("PBKDF2WithHmac" + digest)
                        .generateSecret(spec)
                        .getEncoded();
        return decipher(scheme, key, encryption.at(1).content(), info.at(1).content());
    }

    /// The key is a chain of MD5 digests of passphrase and salt, as OpenSSL's `EVP_BytesToKey`
    /// makes it.
    private static byte[] traditional(PemBlock block, String passphrase)
            throws GeneralSecurityException {
        Scheme scheme = scheme(each -> block.encryption().startsWith(each.name() + ","));
        byte[] vector =
                HexFormat.of().parseHex(block.encryption().substring(scheme.name().length() + 1));
        var md5 = MessageDigest.getInstance("MD5");
        var key = new ByteArrayOutputStream();
        byte[] digest = {};
        while (key.size() < scheme.keyBytes()) {
            md5.update(digest);
            md5.update(passphrase.getBytes(UTF_8));
            md5.update(vector, 0, TRADITIONAL_SALT_BYTES);
            digest = md5.digest();
            key.writeBytes(digest);
        }
        return decipher(scheme, key.toByteArray(), vector, block.bytes());
    }

    private static byte[] decipher(Scheme scheme, byte[] key, byte[] vector, byte[] encrypted)
            throws GeneralSecurityException {
        var cipher = Cipher.getInstance(scheme.algorithm() + "/CBC/PKCS5Padding");
        cipher.init(
                Cipher.DECRYPT_MODE,
                new SecretKeySpec(key, 0, scheme.keyBytes(), scheme.algorithm()),
                new IvParameterSpec(vector));
        return cipher.doFinal(encrypted);
    }

    private static Scheme scheme(Predicate<Scheme> wanted) throws NoSuchAlgorithmException {
        return SCHEMES.stream().filter(wanted).findFirst().orElseThrow(EncryptedKeys::unsupported);
    }

    private static NoSuchAlgorithmException unsupported() {
        return new NoSuchAlgorithmException(
                "encrypt it again with 'openssl pkcs8 -topk8 -v2 aes256'");
    }
}
