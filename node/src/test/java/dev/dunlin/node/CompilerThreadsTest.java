// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.node.server.ServerProcess.Kind;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the process does about threads of the JVM.
class CompilerThreadsTest {
    private static final String INLINING = "-XX:CompileCommand=(dont)?inline,";

    @TempDir private Path dir;

    @SystemTest
    @Test
    void givenNode_whenItServes_thenOnlyTheOptimisingCompilerGivesWay() throws IOException {
        List<String> bothCompilers = List.of("-Xmx128m", "-XX:TieredStopAtLevel=4");
        try (var node = new ServerProcess(Kind.DUNLIN, bothCompilers, dir, 1000).answering()) {
            Await.until("it gives way", 10_000, () -> haveNiceness(node, "C2 Compiler", 8));
            assertThat(node.nicenessOf("C1 Compiler")).contains(0);
            assertThat(node.nicenessOf("node-")).isNotEmpty().allMatch(nice -> nice == 0);
        }
    }

    /// The JVM ignores an option for a method that does not exist, for example after an update of Netty.
    @Test
    void givenTheOptionsOfANode_whenTheyNameMethods_thenTheseExist() throws Exception {
        List<String> patterns =
                Files.readAllLines(Path.of("../bin/lib/node.options")).stream()
                        .filter(line -> line.matches(INLINING + ".*"))
                        .map(line -> line.replaceFirst(INLINING, ""))
                        .toList();

        assertThat(patterns).isNotEmpty();
        for (String pattern : patterns) {
            String[] parts = pattern.split("::", 2);
            Class<?> owner = Class.forName(parts[0], false, getClass().getClassLoader());
            assertThat(owner.getDeclaredMethods())
                    .as(pattern)
                    .anyMatch(method -> method.getName().matches(parts[1].replace("*", ".*")));
        }
    }

    private static boolean haveNiceness(ServerProcess node, String name, int niceness)
            throws IOException {
        var compilers = node.nicenessOf(name);
        return !compilers.isEmpty() && compilers.stream().allMatch(nice -> nice == niceness);
    }
}
