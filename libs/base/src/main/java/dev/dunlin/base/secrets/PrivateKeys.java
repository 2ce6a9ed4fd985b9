// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.secrets;

import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;
import java.util.Map;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PEMEncryptedKeyPair;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.bc.BcPEMDecryptorProvider;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcePKCSPBEInputDecryptorProviderBuilder;
import org.bouncycastle.util.io.pem.PemObject;

/// Reads private keys in the forms that OpenSSL writes: PKCS#8, PKCS#1 (RSA) and SEC 1 (EC), each
/// with or without a passphrase. Bouncy Castle only parses and decrypts them. The keys are the JDK's, and no provider is registered.
final class PrivateKeys {
    /// The JDK's names, by object identifier.
    private static final Map<String, String> ALGORITHMS =
            Map.of(
                    "1.2.840.113549.1.1.1",
                    "RSA",
                    "1.2.840.10045.2.1",
                    "EC",
                    "1.3.101.112",
                    "EdDSA");

    static final String EXPLICIT_CURVE =
            "it has explicit EC parameters; convert the key with"
                    + " 'openssl ec -param_enc named_curve -in OLD -out NEW', and issue its certificate again";

    private PrivateKeys() {}

    /// {@return the first key in `file`}
    static PrivateKey read(Path file, String passphrase) throws IOException {
        List<PemObject> blocks = PemFile.blocks(file, "PRIVATE KEY");
        if (blocks.isEmpty()) {
            throw new IOException(file + " has no private key in PEM format");
        }
        PemObject block = blocks.getFirst();
        // In OpenSSL's traditional format, only an encrypted key has headers.
        boolean encrypted =
                block.getType().startsWith("ENCRYPTED") || !block.getHeaders().isEmpty();
        if (encrypted && passphrase.isEmpty()) {
            throw new IOException("the key in " + file + " is encrypted; give its passphrase");
        }
        AlgorithmIdentifier type;
        try {
            PrivateKeyInfo key = decode(block, passphrase);
            type = key.getPrivateKeyAlgorithm();
            String algorithm = ALGORITHMS.get(type.getAlgorithm().getId());
            if (algorithm != null && !hasExplicitCurve(type)) {
                return KeyFactory.getInstance(algorithm)
                        .generatePrivate(new PKCS8EncodedKeySpec(key.getEncoded()));
            }
        } catch (IOException | GeneralSecurityException | PKCSException | RuntimeException e) {
            String problem =
                    encrypted ? " cannot be decrypted with this passphrase" : " is damaged";
            throw new IOException("the key in " + file + problem, e);
        }
        throw new IOException("the key in " + file + " is not supported: " + remedy(type));
    }

    /// {@return whether an EC key lists the parameters of its curve instead of naming it} RFC 5480 forbids that.
    static boolean hasExplicitCurve(AlgorithmIdentifier type) {
        return type.getAlgorithm().equals(X9ObjectIdentifiers.id_ecPublicKey)
                && type.getParameters() instanceof ASN1Sequence;
    }

    private static String remedy(AlgorithmIdentifier type) {
        if (hasExplicitCurve(type)) {
            return EXPLICIT_CURVE;
        }
        return type.getAlgorithm().equals(PKCSObjectIdentifiers.id_RSASSA_PSS)
                ? "its type is RSA-PSS; use a plain RSA key (openssl genpkey -algorithm RSA), or an EC key"
                : "use an RSA, EC or Ed25519 key";
    }

    private static PrivateKeyInfo decode(PemObject block, String passphrase)
            throws IOException, PKCSException {
        try (var parser =
                new PEMParser(Reader.nullReader()) {
                    @Override
                    public PemObject readPemObject() {
                        return block;
                    }
                }) {
            return switch (parser.readObject()) {
                case PEMKeyPair pair -> pair.getPrivateKeyInfo();
                case PEMEncryptedKeyPair pair ->
                        pair.decryptKeyPair(new BcPEMDecryptorProvider(bytesAsChars(passphrase)))
                                .getPrivateKeyInfo();
                case PKCS8EncryptedPrivateKeyInfo key ->
                        key.decryptPrivateKeyInfo(
                                new JcePKCSPBEInputDecryptorProviderBuilder()
                                        .setProvider(new BouncyCastleProvider())
                                        .build(passphrase.toCharArray()));
                case Object key -> PrivateKeyInfo.getInstance(key);
            };
        }
    }

    /// OpenSSL derives a traditional key from the passphrase in UTF-8. Bouncy Castle takes the low byte of each character.
    private static char[] bytesAsChars(String passphrase) {
        return new String(passphrase.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1)
                .toCharArray();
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
