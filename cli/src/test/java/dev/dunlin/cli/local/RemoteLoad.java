// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.api.sync.RedisClusterCommands;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;

/// A [WriteLoad] in the namespace of [RemoteNodes], and so in a process of its own.
final class RemoteLoad implements AutoCloseable {
    private static final String ANSWER = "answer: ";

    private final Process process;

    RemoteLoad(RemoteNodes nodes, int seed, Path log) throws IOException {
        process =
                nodes.inside(RemoteNodes.java(RemoteLoad.class), RemoteNodes.host(seed))
                        .redirectError(log.toFile())
                        .start();
    }

    void awaitWrites() throws IOException {
        process.getOutputStream().write('\n');
        process.getOutputStream().flush();
        assertThat(answer()).isEqualTo("written");
    }

    /// Ends the load.
    void assertNothingLost() throws IOException {
        process.getOutputStream().close();
        assertThat(answer()).isEqualTo("[]");
    }

    private String answer() {
        return process.inputReader(UTF_8)
                .lines()
                .filter(line -> line.startsWith(ANSWER))
                .map(line -> line.substring(ANSWER.length()))
                .findFirst()
                .orElse("the load has ended");
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }

    public static void main(String[] arguments) throws Exception {
        var seed =
                RedisURI.builder()
                        .withHost(arguments[0])
                        .withPassword(RemoteNodes.PASSWORD.toCharArray());
        var requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        try (var load = new WriteLoad(seed, RedisClusterCommands::set)) {
            while (requests.readLine() != null) {
                load.awaitWrites(100);
                System.out.println(ANSWER + "written");
            }
            load.stop();
            System.out.println(ANSWER + load.lostOrWrong());
        }
    }
}
