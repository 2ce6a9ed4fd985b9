// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.store;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.BlockInput;
import java.io.IOException;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/// Reads an object. When the connection breaks, it goes on from the same byte.
///
/// Thread: one.
final class S3Download extends BlockInput {
    private static final int BREAKS_IN_A_ROW_MAX = 5;

    private final S3Store store;
    private final String path;
    private final GetObjectResponse object;
    private ResponseInputStream<GetObjectResponse> body;
    private long position;

    S3Download(S3Store store, String path) throws IOException {
        this.store = store;
        this.path = path;
        body =
                store.call(
                        "read",
                        path,
                        s3 ->
                                s3.getObject(request ->
                                        request.bucket(store.bucket()).key(store.key(path))));
        object = body.response();
    }

    @Override
    public int read(byte[] target, int index, int countMax) throws IOException {
        for (int breaks = 1; ; breaks++) {
            try {
                int count = body.read(target, index, countMax);
                position += Math.max(0, count);
                return count;
            } catch (IOException | SdkException e) {
                if (breaks == BREAKS_IN_A_ROW_MAX) {
                    throw new BackupException(
                            BackupException.Kind.FAILED,
                            "cannot read " + store.address(path) + ": " + e.getMessage(),
                            "check the store and the network");
                }
            }
            body.abort();
            body =
                    store.call(
                            "read",
                            path,
                            s3 ->
                                    s3.getObject(request ->
                                            request.bucket(store.bucket())
                                                    .key(store.key(path))
                                                    .ifMatch(object.eTag())
                                                    .range("bytes=" + position + "-")));
        }
    }

    /// Closing the body would download the rest.
    @Override
    public void close() {
        body.abort();
    }
}
