// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.secrets;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.file.AtomicFile;
import dev.dunlin.base.file.DataFiles;
import dev.dunlin.base.secrets.TokenProof;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The token file that a control plane makes for itself when it needs one and was given none. Only its owner can read it.
public final class OwnToken {
    private static final Logger LOG = LoggerFactory.getLogger(OwnToken.class);
    private static final int TOKEN_BYTES = 32;

    private OwnToken() {}

    /// Creates the file, unless an earlier start has. {@return its absolute path}
    public static Path ensure(Path dataDirectory) throws IOException {
        Path file = dataDirectory.toAbsolutePath().resolve(TokenProof.FILE_NAME);
        if (!Files.exists(file)) {
            byte[] token = new byte[TOKEN_BYTES];
            new SecureRandom().nextBytes(token);
            String line = "admin owner " + HexFormat.of().formatHex(token) + "\n";
            try {
                DataFiles.createDirectories(dataDirectory);
                AtomicFile.replace(file, line.getBytes(UTF_8));
            } catch (IOException e) {
                throw new IOException("cannot write the token file " + file, e);
            }
        }
        LOG.info("callers can use the control plane's own token file={}", file);
        return file;
    }
}
