// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.store;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.BackupException.Kind;
import java.util.Optional;
import java.util.Set;
import software.amazon.awssdk.services.s3.model.S3Exception;

/// Says what to do about an error of an S3 server. The error code comes first, because one HTTP
/// status has many causes.
final class S3Errors {
    /// With the status 400, these can mean that a store does not know a header.
    private static final Set<String> UNKNOWN_HEADER =
            Set.of("NotImplemented", "InvalidArgument", "InvalidRequest", "UnsupportedHeader");

    private S3Errors() {}

    /// {@return what the error of a conditional write says about its condition, if anything}
    static Optional<Store.Creation> ofCondition(S3Exception error) {
        int status = error.statusCode();
        if (status == 412) {
            return Optional.of(Store.Creation.EXISTS);
        }
        return status == 501 || (status == 400 && UNKNOWN_HEADER.contains(codeOf(error)))
                ? Optional.of(Store.Creation.UNSUPPORTED)
                : Optional.empty();
    }

    private static String codeOf(S3Exception error) {
        var details = error.awsErrorDetails();
        return details == null || details.errorCode() == null ? "" : details.errorCode();
    }

    /// @param verb what was tried, as given to [S3Store#call]
    /// @param what the beginning of the message
    static BackupException explain(String verb, String what, S3Exception error) {
        String code = codeOf(error);
        String text =
                what
                        + (code.isEmpty()
                                ? "HTTP status " + error.statusCode()
                                : code + ": " + error.awsErrorDetails().errorMessage());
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
                            "the object is in cold storage: restore the backup from its storage class first");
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
                            "the object was replaced while it was read: try again");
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
