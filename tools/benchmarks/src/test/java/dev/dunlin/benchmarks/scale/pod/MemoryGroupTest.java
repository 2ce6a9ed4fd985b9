// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.pod;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A directory stands in for the kernel's files.
class MemoryGroupTest {
    @TempDir private Path mount;

    @Test
    void givenBothVersions_whenAGroupIsMade_thenItIsBelowTheOwnOneOfV1() throws IOException {
        Path own = Files.createDirectories(mount.resolve("memory/job"));

        MemoryGroup child = MemoryGroup.find(mount, List.of("0::/", "4:memory:/job")).child(4096);
        Files.writeString(
                child.directory().resolve("memory.oom_control"),
                "oom_kill_disable 0\noom_kill 2\n");

        assertThat(child.directory()).hasParent(own);
        assertThat(child.directory().resolve("memory.limit_in_bytes")).hasContent("4096");
        assertThat(child.kills()).isEqualTo(2);
    }

    @Test
    void givenV2_whenLimitsAreEnabled_thenThisProcessMovesToAChild() throws IOException {
        Path own = Files.createDirectories(mount.resolve("run.scope"));
        MemoryGroup group = MemoryGroup.find(mount, List.of("0::/run.scope"));

        group.enableLimits();
        MemoryGroup child = group.child(4096);
        Files.writeString(child.directory().resolve("memory.stat"), "anon_thp 1\nanon 7\n");

        assertThat(own.resolve("dunlin-scale/cgroup.procs"))
                .hasContent(Long.toString(ProcessHandle.current().pid()));
        assertThat(own.resolve("cgroup.subtree_control")).hasContent("+memory");
        assertThat(child.directory().resolve("memory.max")).hasContent("4096");
        assertThat(child.anonymousBytes()).isEqualTo(7);
    }
}
