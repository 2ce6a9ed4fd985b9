// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.warmup;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.base.secrets.TlsMaterial;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;

/// Makes a self-signed certificate (RFC 5280) for a [ScratchNode]. Its key never leaves memory.
///
/// It does not use Bouncy Castle: if the class cache refers to those signed jars, every node verifies them at its start.
final class ScratchCertificate {
    private static final int INTEGER = 0x02;
    private static final int BIT_STRING = 0x03;
    private static final int UTF8_STRING = 0x0c;
    private static final int UTC_TIME = 0x17;
    private static final int GENERALIZED_TIME = 0x18;
    private static final int SEQUENCE = 0x30;
    private static final int SET = 0x31;

    // Object identifiers, with their tag and length.
    private static final String ECDSA_WITH_SHA256 = "06082a8648ce3d040302";
    private static final String COMMON_NAME = "0603550403";

    private ScratchCertificate() {}

    /// {@return a key and its certificate, which is its own CA}
    static TlsMaterial create() throws IOException {
        try {
            var generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(256);
            KeyPair keys = generator.generateKeyPair();
            byte[] algorithm = der(SEQUENCE, HexFormat.of().parseHex(ECDSA_WITH_SHA256));
            byte[] commonName =
                    der(
                            SEQUENCE,
                            HexFormat.of().parseHex(COMMON_NAME),
                            text(UTF8_STRING, "warm-up"));
            byte[] name = der(SEQUENCE, der(SET, commonName));
            byte[] always =
                    der(
                            SEQUENCE,
                            text(UTC_TIME, "700101000000Z"),
                            text(GENERALIZED_TIME, "99991231235959Z"));
            byte[] serial = der(INTEGER, new byte[] {1});
            byte[] content =
                    der(
                            SEQUENCE,
                            serial,
                            algorithm,
                            name,
                            always,
                            name,
                            keys.getPublic().getEncoded());
            var signer = Signature.getInstance("SHA256withECDSA");
            signer.initSign(keys.getPrivate());
            signer.update(content);
            byte[] signed =
                    der(SEQUENCE, content, algorithm, der(BIT_STRING, new byte[1], signer.sign()));
            var own =
                    (X509Certificate)
                            CertificateFactory.getInstance("X.509")
                                    .generateCertificate(new ByteArrayInputStream(signed));
            return new TlsMaterial(List.of(own), keys.getPrivate(), List.of(own));
        } catch (GeneralSecurityException e) {
            throw new IOException("no certificate for the warm-up: " + e.getMessage(), e);
        }
    }

    private static byte[] text(int tag, String text) {
        return der(tag, text.getBytes(US_ASCII));
    }

    /// {@return an element of less than 64 KiB}
    private static byte[] der(int tag, byte[]... parts) {
        int length = 0;
        for (byte[] part : parts) {
            length += part.length;
        }
        var out = new ByteArrayOutputStream();
        out.write(tag);
        if (length > 0xff) {
            out.write(0x82);
            out.write(length >> 8);
        } else if (length > 0x7f) {
            out.write(0x81);
        }
        out.write(length);
        for (byte[] part : parts) {
            out.writeBytes(part);
        }
        return out.toByteArray();
    }
}
