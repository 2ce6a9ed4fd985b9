// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.options;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The server-side encryption of what is written to a bucket.
public final class EncryptionOptions {
    @Option(
            names = "--s3-sse",
            paramLabel = "KIND",
            description =
                    "Ask for server-side encryption: AES256, aws:kms or aws:kms:dsse. Default: that of the bucket.")
    public @Nullable String sse;

    @Option(
            names = "--s3-kms-key-id",
            paramLabel = "KEY",
            description = "Encrypt with this KMS key. Without --s3-sse, it means aws:kms.")
    public @Nullable String kmsKeyId;
}
