// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.store;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.ScratchFile;
import dev.dunlin.base.Digests;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;

/// A store below a prefix of a bucket.
public final class S3Store implements Store {
    private static final Pattern URL = Pattern.compile("s3://([\\w.-]+)(?:/+(.*?))?/*");

    private final String bucket;
    private final String prefix;
    private final Path scratch;
    private final S3Options options;
    private final S3Credentials credentials;
    private final S3Client client;

    /// @param url `s3://BUCKET/PREFIX`
    /// @param variables the environment, for credentials and region
    /// @param scratch the directory for temporary files
    public S3Store(String url, S3Options options, Map<String, String> variables, Path scratch)
            throws IOException {
        Matcher parts = URL.matcher(url);
        if (!parts.matches()) {
            throw new BackupException(
                    BackupException.Kind.USAGE,
                    "the backup location is neither a directory nor a bucket",
                    "write it like s3://BUCKET/PREFIX, and name the server with --s3-endpoint");
        }
        this.bucket = parts.group(1);
        this.prefix =
                parts.group(2) == null || parts.group(2).isEmpty() ? "" : parts.group(2) + "/";
        this.scratch = scratch;
        this.options = options;
        this.credentials = new S3Credentials(variables);
        this.client = S3Clients.create(options, variables, credentials);
    }

    String bucket() {
        return bucket;
    }

    String key(String path) {
        return prefix + path;
    }

    @Override
    public String address(String path) {
        return ("s3://" + bucket + "/" + key(path)).replaceFirst("/$", "");
    }

    @Override
    public NavigableMap<String, Long> list(String folder) throws IOException {
        return listAfter(folder, "");
    }

    @Override
    public NavigableMap<String, Long> listAfter(String folder, String name) throws IOException {
        String start = key(folder);
        String after = name.isEmpty() ? null : start + name;
        return call(
                "list",
                folder,
                s3 -> {
                    var entries = new TreeMap<String, Long>();
                    int seen = 0;
                    for (var page :
                            s3.listObjectsV2Paginator(request ->
                                    request.bucket(bucket)
                                            .prefix(start)
                                            .startAfter(after)
                                            .delimiter("/"))) {
                        page.commonPrefixes()
                                .forEach(child ->
                                        entries.put(child.prefix().substring(start.length()), 0L));
                        page.contents()
                                .forEach(file ->
                                        entries.put(
                                                file.key().substring(start.length()), file.size()));
                        seen += Math.max(1, page.commonPrefixes().size() + page.contents().size());
                        requireFew(folder, seen);
                    }
                    return entries.tailMap(name, name.isEmpty());
                });
    }

    @Override
    public InputStream read(String path) throws IOException {
        return new S3Download(this, path);
    }

    @Override
    public Upload write(String path) throws IOException {
        return new S3Upload(this, options, path, new ScratchFile(scratch));
    }

    /// It is one request at any size, so the probe has tried the request that a large file uses.
    @Override
    public Creation create(String path, byte[] content) throws IOException {
        return call(
                "write",
                path,
                s3 -> {
                    try {
                        s3.putObject(
                                putRequest(path, content).ifNoneMatch("*").build(), body(content));
                        return Creation.CREATED;
                    } catch (S3Exception e) {
                        return S3Errors.ofCondition(e).orElseThrow(() -> e);
                    }
                });
    }

    @Override
    public void put(String path, byte[] content) throws IOException {
        call("write", path, s3 -> s3.putObject(putRequest(path, content).build(), body(content)));
    }

    private PutObjectRequest.Builder putRequest(String path, byte[] content) {
        return putRequest(path)
                .contentMD5(Base64.getEncoder().encodeToString(Digests.md5().digest(content)));
    }

    PutObjectRequest.Builder putRequest(String path) {
        return PutObjectRequest.builder()
                .bucket(bucket)
                .key(key(path))
                .serverSideEncryption(options.encryption())
                .ssekmsKeyId(options.kmsKeyId());
    }

    /// Unlike `RequestBody.fromBytes`, it makes no copy.
    private static RequestBody body(byte[] content) {
        return RequestBody.fromContentProvider(
                () -> new ByteArrayInputStream(content),
                content.length,
                "application/octet-stream");
    }

    @Override
    public void deleteFile(String path) throws IOException {
        try {
            call(
                    "delete",
                    path,
                    s3 -> s3.deleteObject(request -> request.bucket(bucket).key(key(path))));
        } catch (BackupException e) {
            // Amazon S3 accepts a missing key, but not every store does.
            if (e.kind() != BackupException.Kind.NOT_FOUND) {
                throw e;
            }
        }
    }

    @Override
    public void delete(String folder, Predicate<String> names) throws IOException {
        // The parts that a killed backup has left cost money, and no listing of objects shows them.
        // They come first: without the permission to list them, a backup must stay whole.
        for (var upload :
                call(
                                "list the uploads of",
                                folder,
                                s3 ->
                                        s3.listMultipartUploads(request ->
                                                request.bucket(bucket).prefix(key(folder))))
                        .uploads()) {
            String name = upload.key().substring(key(folder).length());
            if (names.test(name)) {
                abort(folder + name, upload.uploadId());
            }
        }
        for (String name : list(folder).keySet()) {
            if (names.test(name)) {
                deleteFile(folder + name);
            }
        }
    }

    void abort(String path, String uploadId) throws IOException {
        call(
                "discard",
                path,
                s3 ->
                        s3.abortMultipartUpload(request ->
                                request.bucket(bucket).key(key(path)).uploadId(uploadId)));
    }

    /// {@return the answer to a request} When this throws, the SDK has already retried transient
    /// errors.
    <T> T call(String verb, String path, Parallel.Task<S3Client, T> request) throws IOException {
        String what = "cannot " + verb + " " + address(path) + ": ";
        credentials.require();
        try {
            return request.run(client);
        } catch (S3Exception e) {
            BackupException failure = S3Errors.explain(verb, what, e);
            if (failure.kind() == BackupException.Kind.DENIED) {
                credentials.forget();
            }
            throw failure;
        } catch (SdkException | UncheckedIOException e) {
            if (Thread.interrupted() || e instanceof AbortedException) {
                throw Parallel.interrupted();
            }
            throw new BackupException(
                    BackupException.Kind.FAILED,
                    what + e.getMessage(),
                    "check --s3-endpoint; for a private CA, set AWS_CA_BUNDLE");
        }
    }

    @Override
    public void close() {
        client.close();
        credentials.forget();
    }
}
