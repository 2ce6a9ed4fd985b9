// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Checkout;
import dev.dunlin.testkit.RespClient;
import dev.dunlin.testkit.Words;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Reads the resources of other tests as inputs. A text has one char for each byte.
public final class Samples {
    private Samples() {}

    public static byte[] bytes(String text) {
        return text.getBytes(ISO_8859_1);
    }

    public static String text(byte[] bytes) {
        return new String(bytes, ISO_8859_1);
    }

    static Path path(String resource) {
        return Checkout.path("node/src/test/resources/" + resource);
    }

    public static String read(String resource) throws IOException {
        return Files.readString(path(resource), ISO_8859_1);
    }

    /// {@return the bytes of the lines that begin with such a name, and end with a word in hex}
    static List<byte[]> hex(String resource, String nameRegex) throws IOException {
        List<byte[]> found =
                read(resource)
                        .lines()
                        .filter(line ->
                                line.split(" ", 2)[0].matches(nameRegex) && !line.endsWith(" -"))
                        .map(line ->
                                HexFormat.of().parseHex(line.substring(line.lastIndexOf(' ') + 1)))
                        .toList();
        assertThat(found).as("%s in %s", nameRegex, resource).isNotEmpty();
        return found;
    }

    /// {@return files that a node of an earlier release has written}
    public static List<byte[]> ofRelease(String nameRegex) throws IOException {
        return hex("release-03b7e32b-files.txt", "0/" + nameRegex);
    }

    /// {@return the commands in RESP}
    static String requests(String... commands) {
        return Stream.of(commands)
                .map(command -> RespClient.request((Object[]) Words.of(command)))
                .collect(Collectors.joining());
    }
}
