// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.dunlin.cli.local.ClusterDirectory;
import dev.dunlin.cli.local.LocalState;
import dev.dunlin.testkit.Checkout;
import dev.dunlin.testkit.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/// The unpacked files of one release, which `bin/dev fixture` has frozen. Only the nodes' ports are changed, to free ones.
final class ReleaseFixture {
    private static final Path FIXTURES = Checkout.path("deploy/src/test/resources/releases");
    private static final String SUFFIX = ".zip.gz";
    private static final int BUS_OFFSET = 10_000;
    private static final Pattern ADDRESS = Pattern.compile("127\\.0\\.0\\.1:(\\d+)(@\\d+)?");
    private static final Pattern OWN_PORT = Pattern.compile(":(\\d+)@.* myself");
    private static final Pattern NODES_CONF = Pattern.compile("(?s)(.*) checksum (\\d+-\\w{8})\n");
    private static final Pattern JOURNAL_RECORD = Pattern.compile("(?m)^(\\w{8}) (\\{.*)$");

    private final Path root;
    private final LocalState state;
    private final Map<Integer, Integer> freePorts = new HashMap<>();

    /// {@return the commits of the releases}
    static List<String> releases() throws IOException {
        try (var files = Files.list(FIXTURES)) {
            return files.map(file -> file.getFileName().toString().replace(SUFFIX, ""))
                    .sorted()
                    .toList();
        }
    }

    ReleaseFixture(String release, Path root) throws IOException {
        this.root = root;
        try (var packed = Files.newInputStream(FIXTURES.resolve(release + SUFFIX));
                var zip = new ZipInputStream(new GZIPInputStream(packed))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = root.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
        state = new ClusterDirectory(path("cluster")).load().orElseThrow();
        for (int port : state.nodePorts()) {
            freePorts.put(port, Ports.free());
        }
        for (Path file : files("cluster/(controlplane/.*|.*/nodes\\.conf(\\.synced)?)")) {
            Files.writeString(file, moved(Files.readString(file, ISO_8859_1)), ISO_8859_1);
        }
    }

    Path path(String name) {
        return root.resolve(name);
    }

    /// {@return the files whose paths in the fixture match}
    List<Path> files(String regex) throws IOException {
        try (var all = Files.walk(root)) {
            return all.filter(Files::isRegularFile)
                    .filter(file -> root.relativize(file).toString().matches(regex))
                    .sorted()
                    .toList();
        }
    }

    /// {@return what the release has answered}
    JsonNode expected() throws IOException {
        return new ObjectMapper().readTree(path("expected.json").toFile());
    }

    /// {@return cluster.json, whose ports are unchanged}
    LocalState state() {
        return state;
    }

    static int ownPort(Path nodesConf) throws IOException {
        return Integer.parseInt(
                OWN_PORT.matcher(Files.readString(nodesConf))
                        .results()
                        .findFirst()
                        .orElseThrow()
                        .group(1));
    }

    /// Renews only the checksums that were right, and without the code under test, which must still agree with the release.
    private String moved(String text) {
        Matcher conf = NODES_CONF.matcher(text);
        if (conf.matches() && conf.group(2).endsWith(crc(conf.group(1)))) {
            String covered = withFreePorts(conf.group(1));
            return covered + " checksum " + covered.length() + "-" + crc(covered) + "\n";
        }
        return withFreePorts(
                JOURNAL_RECORD
                        .matcher(text)
                        .replaceAll(record ->
                                record.group(1).equals(crc(record.group(2)))
                                        ? crc(withFreePorts(record.group(2))) + " $2"
                                        : "$0"));
    }

    private String withFreePorts(String text) {
        return ADDRESS.matcher(text)
                .replaceAll(address -> {
                    Integer port = freePorts.get(Integer.valueOf(address.group(1)));
                    if (port == null) {
                        return "$0";
                    }
                    return "127.0.0.1:"
                            + port
                            + (address.group(2) == null ? "" : "@" + (port + BUS_OFFSET));
                });
    }

    private static String crc(String text) {
        var crc = new CRC32C();
        crc.update(text.getBytes(ISO_8859_1));
        return "%08x".formatted(crc.getValue());
    }
}
