// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.store;

import dev.dunlin.backup.run.ScratchFile;
import dev.dunlin.base.Digests;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/// Writes an object whose length is not known, part by part. A part waits on disk, so that it can
/// be sent again and memory does not grow with the number of shards.
///
/// Thread: one.
final class S3Upload implements Store.Upload {
    private final S3Store store;
    private final S3Options options;
    private final String path;
    private final ScratchFile part;
    private final MessageDigest md5 = Digests.md5();
    private final List<CompletedPart> sent = new ArrayList<>();
    private long filled;
    private @Nullable String uploadId;

    S3Upload(S3Store store, S3Options options, String path, ScratchFile part) {
        this.store = store;
        this.options = options;
        this.path = path;
        this.part = part;
    }

    /// {@return the size of a part, counted from 0}
    ///
    /// S3 allows 10,000 parts of 5 MiB to 5 GiB. Some stores want all to be equal, so they grow
    /// only beyond what a node can hold.
    static long partBytes(int index) {
        return (16L << 20) << Math.max(0, index / 1000 - 2);
    }

    @Override
    public void write(byte[] bytes, int index, int count) throws IOException {
        int done = 0;
        while (done < count) {
            if (filled == partBytes(sent.size())) {
                sendPart();
            }
            int step = (int) Math.min(count - done, partBytes(sent.size()) - filled);
            part.write(filled, bytes, index + done, step);
            md5.update(bytes, index + done, step);
            filled += step;
            done += step;
        }
    }

    private void sendPart() throws IOException {
        if (uploadId == null) {
            uploadId =
                    store.call(
                                    "write",
                                    path,
                                    s3 ->
                                            s3.createMultipartUpload(request ->
                                                    request.bucket(store.bucket())
                                                            .key(store.key(path))
                                                            .serverSideEncryption(
                                                                    options.encryption())
                                                            .ssekmsKeyId(options.kmsKeyId())))
                            .uploadId();
        }
        int number = sent.size() + 1;
        String tag =
                store.call(
                                "write",
                                path,
                                s3 ->
                                        s3.uploadPart(
                                                request ->
                                                        request.bucket(store.bucket())
                                                                .key(store.key(path))
                                                                .uploadId(uploadId)
                                                                .partNumber(number)
                                                                .contentMD5(digest()),
                                                body()))
                        .eTag();
        sent.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
        filled = 0;
    }

    private String digest() {
        return Base64.getEncoder().encodeToString(md5.digest());
    }

    private RequestBody body() {
        return RequestBody.fromContentProvider(
                () -> new BufferedInputStream(part.read(0, filled), 64 << 10),
                filled,
                "application/octet-stream");
    }

    @Override
    public void commit() throws IOException {
        if (uploadId == null) {
            store.call(
                    "write",
                    path,
                    s3 ->
                            s3.putObject(
                                    store.putRequest(path).contentMD5(digest()).build(), body()));
            return;
        }
        sendPart();
        store.call(
                "write",
                path,
                s3 ->
                        s3.completeMultipartUpload(request ->
                                request.bucket(store.bucket())
                                        .key(store.key(path))
                                        .uploadId(uploadId)
                                        .multipartUpload(all -> all.parts(sent))));
        uploadId = null;
    }

    @Override
    public void close() throws IOException {
        part.close();
        if (uploadId != null) {
            // The library sends nothing for a thread that was interrupted, which may be why this
            // one gives up.
            boolean _ = Thread.interrupted();
            store.abort(path, uploadId);
        }
    }
}
