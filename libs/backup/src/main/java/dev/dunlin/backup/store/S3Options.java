// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.store;

import dev.dunlin.backup.run.BackupException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How to talk to an S3 server.
///
/// @param endpoint null for the endpoint in the environment, or else Amazon S3
/// @param addressing `path` or `virtual` (the bucket is in the host name); null for `virtual` with
///     Amazon S3, and `path` with any other endpoint
/// @param sse the server-side encryption to ask for; null for the bucket's default, or for
///     `aws:kms` if there is a key
/// @param kmsKeyId null for the default key
public record S3Options(
        @Nullable String endpoint,
        @Nullable String addressing,
        @Nullable String sse,
        @Nullable String kmsKeyId) {
    public static final S3Options NONE = new S3Options(null, null, null, null);

    void validate() throws BackupException {
        if (addressing != null && !List.of("path", "virtual").contains(addressing)) {
            throw usage("--s3-addressing has an unknown value", "use path or virtual");
        }
        if (sse != null && !List.of("AES256", "aws:kms", "aws:kms:dsse").contains(sse)) {
            throw usage("--s3-sse has an unknown value", "use AES256, aws:kms or aws:kms:dsse");
        }
        if (kmsKeyId != null && "AES256".equals(sse)) {
            throw usage("AES256 uses no KMS key", "remove --s3-sse or --s3-kms-key-id");
        }
    }

    /// {@return the value of the header `x-amz-server-side-encryption`, null for none}
    @Nullable String encryption() {
        return sse == null && kmsKeyId != null ? "aws:kms" : sse;
    }

    private static BackupException usage(String what, String next) {
        return new BackupException(BackupException.Kind.USAGE, what, next);
    }
}
