// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.Digests;
import java.io.ByteArrayOutputStream;
import java.net.URLDecoder;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// As much of S3 as [S3StoreTest] needs, with pages of two entries. The same test runs against a real server.
final class FakeS3 implements FaultyFront.Server {
    private final NavigableMap<String, byte[]> objects = new TreeMap<>();
    private final Map<String, NavigableMap<Integer, byte[]>> uploads = new TreeMap<>();

    @Override
    public FaultyFront.Reply answer(FaultyFront.Request request) {
        if (!request.headers()
                .getFirst("Authorization")
                .contains("Credential=" + S3StoreTest.KEY_ID + "/")) {
            return FaultyFront.Reply.error(403, "InvalidAccessKeyId");
        }
        String[] path = request.uri().getPath().split("/", 3);
        if (!path[1].equals("safe")) {
            return FaultyFront.Reply.error(404, "NoSuchBucket");
        }
        String md5 = request.headers().getFirst("Content-MD5");
        if (md5 != null
                && !Arrays.equals(
                        Base64.getDecoder().decode(md5), Digests.md5().digest(request.body()))) {
            return FaultyFront.Reply.error(400, "BadDigest");
        }
        Map<String, String> query = new HashMap<>();
        for (String pair : Objects.toString(request.uri().getRawQuery(), "").split("&", -1)) {
            String[] sides = (pair + "=").split("=", -1);
            query.put(sides[0], URLDecoder.decode(sides[1], UTF_8));
        }
        if (path.length < 3) {
            return xml(list(query));
        }
        String key = path[2];
        if (query.containsKey("uploads") || query.containsKey("uploadId")) {
            return multipart(request, key, query);
        }
        if (request.headers().containsKey("If-None-Match") && objects.containsKey(key)) {
            return FaultyFront.Reply.error(412, "PreconditionFailed");
        }
        if (request.method().equals("GET") && !objects.containsKey(key)) {
            return FaultyFront.Reply.error(404, "NoSuchKey");
        }
        switch (request.method()) {
            case "PUT" -> objects.put(key, request.body());
            case "DELETE" -> objects.remove(key);
            default -> {
                byte[] object = Objects.requireNonNull(objects.get(key));
                int from =
                        Integer.parseInt(
                                Objects.toString(request.headers().getFirst("Range"), "0")
                                        .replaceAll("\\D", ""));
                return new FaultyFront.Reply(
                        from == 0 ? 200 : 206,
                        "tag",
                        Arrays.copyOfRange(object, from, object.length));
            }
        }
        return xml("");
    }

    private FaultyFront.Reply multipart(
            FaultyFront.Request request, String key, Map<String, String> query) {
        var parts = uploads.computeIfAbsent(key, _ -> new TreeMap<>());
        if (query.containsKey("uploads")) {
            return xml("<UploadId>1</UploadId>");
        }
        if (request.method().equals("PUT")) {
            parts.put(Integer.valueOf(query.get("partNumber")), request.body());
            return xml("");
        }
        if (request.method().equals("POST")) {
            var whole = new ByteArrayOutputStream();
            parts.values().forEach(whole::writeBytes);
            objects.put(key, whole.toByteArray());
        }
        uploads.remove(key);
        return xml("");
    }

    private String list(Map<String, String> query) {
        String prefix = query.getOrDefault("prefix", "");
        if (query.containsKey("uploads")) {
            return uploads.keySet().stream()
                    .filter(key -> key.startsWith(prefix))
                    .map(key -> "<Upload><Key>" + key + "</Key><UploadId>1</UploadId></Upload>")
                    .collect(Collectors.joining());
        }
        int skipped = Integer.parseInt(query.getOrDefault("continuation-token", "0"));
        List<String> page =
                objects.subMap(prefix, prefix + Character.MAX_VALUE).entrySet().stream()
                        .filter(object ->
                                object.getKey().compareTo(query.getOrDefault("start-after", ""))
                                        > 0)
                        .map(object -> entry(prefix, object.getKey(), object.getValue().length))
                        .distinct()
                        .skip(skipped)
                        .limit(2)
                        .toList();
        return page.isEmpty()
                ? ""
                : String.join("", page)
                        + "<IsTruncated>true</IsTruncated><NextContinuationToken>"
                        + (skipped + 2)
                        + "</NextContinuationToken>";
    }

    private static String entry(String prefix, String key, int bytes) {
        int slash = key.indexOf('/', prefix.length());
        return slash < 0
                ? "<Contents><Key>" + key + "</Key><Size>" + bytes + "</Size></Contents>"
                : "<CommonPrefixes><Prefix>"
                        + key.substring(0, slash + 1)
                        + "</Prefix></CommonPrefixes>";
    }

    private static FaultyFront.Reply xml(String content) {
        return new FaultyFront.Reply(
                200, "tag", ("<Result>" + content + "</Result>").getBytes(UTF_8));
    }
}
