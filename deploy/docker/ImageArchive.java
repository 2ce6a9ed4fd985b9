// SPDX-License-Identifier: Apache-2.0

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// An image as one file: the OCI layout, plus the `manifest.json` that `docker load` needs.
///
/// Layers are not compressed, since they consist mostly of jars; registry clients compress them during the upload.
final class ImageArchive {
    private static final String INDEX_TYPE = "application/vnd.oci.image.index.v1+json";
    private static final String MANIFEST_TYPE = "application/vnd.oci.image.manifest.v1+json";
    private static final String CONFIG_TYPE = "application/vnd.oci.image.config.v1+json";
    private static final String LAYER_TYPE = "application/vnd.oci.image.layer.v1.tar";

    private final Path folder;

    /// A file of the archive, named by the hash of its content.
    private record Blob(String digest, long bytes) {
        String path() {
            return "blobs/sha256/" + digest;
        }

        String descriptor(String type, String more) {
            return "{\"mediaType\":%s,\"digest\":\"sha256:%s\",\"size\":%d%s}".formatted(quoted(type), digest, bytes, more);
        }
    }

    /// @param folder an empty folder, in which the archive is laid out
    ImageArchive(Path folder) throws IOException {
        this.folder = folder;
        Files.createDirectories(folder.resolve("blobs/sha256"));
    }

    /// Writes everything but the tar file around it.
    ///
    /// @param name NAME:TAG as `docker` would show it
    /// @param layers tar files, which are moved into the archive
    void write(String name, Path dockerfile, Map<String, String> labels, List<Path> layers) throws IOException {
        List<Blob> blobs = new ArrayList<>();
        for (Path layer : layers) {
            Blob blob = new Blob(digest(layer), Files.size(layer));
            Files.move(layer, folder.resolve(blob.path()));
            blobs.add(blob);
        }
        String config =
                "{\"architecture\":%s,\"os\":\"linux\",\"config\":%s,\"rootfs\":{\"type\":\"layers\",\"diff_ids\":%s}}"
                        .formatted(
                                quoted(architecture()),
                                config(Files.readString(dockerfile), labels),
                                list(blobs.stream().map(blob -> "sha256:" + blob.digest()).toList()));
        Blob configBlob = blob(config);
        Blob manifest =
                blob(
                        "{\"schemaVersion\":2,\"mediaType\":%s,\"config\":%s,\"layers\":[%s]}"
                                .formatted(
                                        quoted(MANIFEST_TYPE),
                                        configBlob.descriptor(CONFIG_TYPE, ""),
                                        blobs.stream()
                                                .map(blob -> blob.descriptor(LAYER_TYPE, ""))
                                                .collect(Collectors.joining(","))));
        // containerd reads the full name from the first annotation,
        // OCI tools read the tag from the second.
        String names =
                ",\"annotations\":{\"io.containerd.image.name\":%s,\"org.opencontainers.image.ref.name\":%s}"
                        .formatted(quoted(fullName(name)), quoted(name.substring(name.lastIndexOf(':') + 1)));
        put("oci-layout", "{\"imageLayoutVersion\":\"1.0.0\"}");
        put(
                "index.json",
                "{\"schemaVersion\":2,\"mediaType\":%s,\"manifests\":[%s]}"
                        .formatted(quoted(INDEX_TYPE), manifest.descriptor(MANIFEST_TYPE, names)));
        put(
                "manifest.json",
                "[{\"Config\":%s,\"RepoTags\":[%s],\"Layers\":%s}]"
                        .formatted(quoted(configBlob.path()), quoted(name), list(blobs.stream().map(Blob::path).toList())));
    }

    /// {@return what a Dockerfile says about running containers, as OCI JSON}
    static String config(String dockerfile, Map<String, String> labels) throws IOException {
        Map<String, String> config = new LinkedHashMap<>();
        config.put(
                "Labels",
                labels.entrySet().stream()
                        .map(label -> quoted(label.getKey()) + ":" + quoted(label.getValue()))
                        .collect(Collectors.joining(",", "{", "}")));
        for (String line : dockerfile.lines().toList()) {
            int space = line.indexOf(' ');
            String word = space < 0 ? line : line.substring(0, space);
            String rest = line.substring(space + 1).strip();
            switch (word) {
                case "USER" -> config.put("User", quoted(rest));
                case "WORKDIR" -> config.put("WorkingDir", quoted(rest));
                case "ENV" -> config.put("Env", list(List.of(rest.split(" +"))));
                case "EXPOSE" ->
                        config.put(
                                "ExposedPorts",
                                Pattern.compile(" +").splitAsStream(rest)
                                        .map(port -> quoted(port + "/tcp") + ":{}")
                                        .collect(Collectors.joining(",", "{", "}")));
                case "ENTRYPOINT" -> config.put("Entrypoint", rest);
                case "CMD" -> config.put("Cmd", rest);
                case "#", "ARG", "FROM", "COPY", "" -> {}
                default -> throw new IOException("the Dockerfile says " + word + ", which an archive does not know yet");
            }
        }
        return config.entrySet().stream()
                .map(entry -> quoted(entry.getKey()) + ":" + entry.getValue())
                .collect(Collectors.joining(",", "{", "}"));
    }

    /// {@return the name with the registry and the folder that Docker assumes when they are missing}
    static String fullName(String name) {
        Matcher parts = Pattern.compile("([^/]+)/.+").matcher(name);
        if (!parts.matches()) {
            return "docker.io/library/" + name;
        }
        String first = parts.group(1);
        return first.contains(".") || first.contains(":") || first.equals("localhost") ? name : "docker.io/" + name;
    }

    static String architecture() {
        return System.getProperty("os.arch").equals("aarch64") ? "arm64" : "amd64";
    }

    private Blob blob(String json) throws IOException {
        Path file = folder.resolve("new");
        Files.writeString(file, json);
        Blob blob = new Blob(digest(file), Files.size(file));
        Files.move(file, folder.resolve(blob.path()));
        return blob;
    }

    private void put(String file, String json) throws IOException {
        Files.writeString(folder.resolve(file), json);
    }

    private static String digest(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file);
                var digest = new DigestInputStream(in, MessageDigest.getInstance("SHA-256"))) {
            digest.transferTo(OutputStream.nullOutputStream());
            return HexFormat.of().formatHex(digest.getMessageDigest().digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IOException(e);
        }
    }

    private static String list(List<String> texts) {
        return texts.stream().map(ImageArchive::quoted).collect(Collectors.joining(",", "[", "]"));
    }

    /// Enough for names, paths and options, which have no control characters.
    private static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
