// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.store;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.BackupException.Kind;
import software.amazon.awssdk.services.s3.model.S3Exception;

/// Says what to do about an error of an S3 server. The error code comes first, because one HTTP
/// status has many causes.
final class S3Errors {
    private S3Errors() {}

    /// @param verb what was tried, as given to [S3Store#call]
    /// @param what the beginning of the message
    static BackupException explain(String verb, String what, S3Exception error) {
        var details = error.awsErrorDetails();
        String code = details == null || details.errorCode() == null ? "" : details.errorCode();
        String text =
                what
                        + (code.isEmpty()
                                ? "HTTP status " + error.statusCode()
                                : code + ": " + details.errorMessage());
        return switch (code) {
            case "ExpiredToken", "InvalidToken", "TokenRefreshRequired" ->
                    new BackupException(
                            Kind.DENIED,
                            text,
                            "renew the temporary credentials, including AWS_SESSION_TOKEN");
            case "InvalidAccessKeyId", "SignatureDoesNotMatch" ->
                    new BackupException(
                            Kind.DENIED,
                            text,
                            "check AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or the AWS profile");
            case "InvalidObjectState" ->
                    new BackupException(
                            Kind.PRECONDITION,
                            text,
                            "the object is archived: restore the backup's objects from their storage class first");
            case "AccessDenied" -> new BackupException(Kind.DENIED, text, permission(verb));
            case String kms when kms.startsWith("KMS.") ->
                    new BackupException(
                            Kind.FAILED,
                            text,
                            "check that the KMS key exists in the bucket's region, and is enabled");
            default -> byStatus(error.statusCode(), text);
        };
    }

    private static String permission(String verb) {
        return switch (verb) {
            case "list" -> "allow s3:ListBucket";
            case "read" -> "allow s3:GetObject, and kms:Decrypt if the object has a KMS key";
            case "write" ->
                    "allow s3:PutObject and the use of any KMS key; if the bucket's policy demands encryption, add --s3-sse or --s3-kms-key-id";
            case "delete" -> "allow s3:DeleteObject";
            case "list the uploads of" -> "allow s3:ListBucketMultipartUploads";
            case "discard" -> "allow s3:AbortMultipartUpload";
            default -> throw new IllegalArgumentException(verb);
        };
    }

    private static BackupException byStatus(int status, String text) {
        return switch (status) {
            case 401, 403 ->
                    new BackupException(
                            Kind.DENIED,
                            text,
                            "check the credentials and their permissions; if the store wants the bucket in the host name, add --s3-addressing virtual");
            case 412 ->
                    new BackupException(
                            Kind.PRECONDITION,
                            text,
                            "run only one clusterctl archive for each place");
            case 404 ->
                    new BackupException(
                            Kind.NOT_FOUND, text, "check the name; the bucket must exist");
            default ->
                    new BackupException(
                            Kind.FAILED,
                            text,
                            "check AWS_REGION and --s3-endpoint, and that the store is healthy and has free space");
        };
    }
}
