// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.node.config.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProcessLimitTest {
    private static final long GIB = 1L << 30;
    private static final String DIRECT = "-XX:MaxDirectMemorySize=4g";
    private static final String DEFAULT = "-Ddunlin.defaultDirectMemory";

    @TempDir private Path root;

    private void write(String file, Object text) throws IOException {
        Path path = root.resolve(file);
        Files.createDirectories(path.getParent());
        Files.writeString(path, text + "\n");
    }

    private long limit(String... jvmOptions) throws Exception {
        return ProcessLimit.read(null, List.of(jvmOptions), root).limitBytes();
    }

    @Test
    void givenNestedGroups_whenAParentHasTheLowestLimit_thenThatHolds() throws Exception {
        write("proc/self/cgroup", "0::/system.slice/dunlin.service");
        write("sys/fs/cgroup/system.slice/dunlin.service/memory.max", "max");
        write("sys/fs/cgroup/system.slice/memory.max", 2 * GIB);
        write("sys/fs/cgroup/memory.max", 8 * GIB);

        assertThat(limit(DIRECT, DEFAULT)).isEqualTo(2 * GIB);
    }

    @Test
    void givenVersion1_whenAContainerSeesItsGroupAsTheRoot_thenTheLimitIsFound() throws Exception {
        write("proc/self/cgroup", "5:cpu,cpuacct:/docker/a\n4:memory:/docker/a\n0::/");
        write("sys/fs/cgroup/memory/memory.limit_in_bytes", GIB);

        assertThat(limit()).isEqualTo(GIB);
    }

    @Test
    void givenAnEcsTask_whenOnlyAHiddenParentHasALimit_thenItIsFound() throws Exception {
        write("proc/self/cgroup", "9:memory:/ecs/task/container");
        write("sys/fs/cgroup/memory/memory.limit_in_bytes", 9223372036854771712L);
        write(
                "sys/fs/cgroup/memory/memory.stat",
                "rss 4096\nhierarchical_memory_limit 536870912\nhierarchical_memsw_limit 1073741824");

        assertThat(limit()).isEqualTo(GIB / 2);
    }

    @Test
    void givenAUnitWithMemoryHigh_whenItIsBelowMemoryMax_thenItIsTheLimit() throws Exception {
        write("proc/self/cgroup", "0::/system.slice/dunlin.service");
        write("sys/fs/cgroup/system.slice/dunlin.service/memory.max", 4 * GIB);
        write("sys/fs/cgroup/system.slice/dunlin.service/memory.high", 3 * GIB);
        write("sys/fs/cgroup/system.slice/memory.high", "max");

        assertThat(limit()).isEqualTo(3 * GIB);
    }

    @Test
    void givenAPodThatWasResized_whenItsContainerRestarts_thenTheLowerLimitHolds()
            throws Exception {
        write("proc/self/cgroup", "0::/");
        write("sys/fs/cgroup/memory.max", GIB);
        assertThat(limit("-Ddunlin.memoryLimit=2048m")).isEqualTo(GIB);

        write("sys/fs/cgroup/memory.max", 4 * GIB);
        assertThat(limit("-Ddunlin.memoryLimit=2048m")).isEqualTo(2 * GIB);
    }

    @Test
    void givenNoGroupWithALimit_whenRead_thenItIsUnknown() throws Exception {
        assertThat(limit()).isEqualTo(ProcessLimit.UNKNOWN);

        write("proc/self/cgroup", "4:memory:/");
        write("sys/fs/cgroup/memory/memory.limit_in_bytes", 9223372036854771712L);
        assertThat(limit()).isEqualTo(ProcessLimit.UNKNOWN);
    }

    @Test
    void givenASizeOfBufferMemoryThatTheUserChose_whenRead_thenNothingIsBorrowed()
            throws Exception {
        String known = "-Ddunlin.memoryLimit=2048m";

        assertThat(limit(DIRECT, DEFAULT, known)).isEqualTo(2 * GIB);
        assertThat(limit(DIRECT, known)).isEqualTo(2 * GIB);
        assertThat(ProcessLimit.read(null, List.of(DIRECT, DEFAULT, known), root).lends()).isTrue();
        assertThat(ProcessLimit.read(null, List.of(DIRECT, known), root).lends()).isFalse();
        assertThat(ProcessLimit.read(null, List.of(DIRECT, DEFAULT, known, DIRECT), root).lends())
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"3g", "3G", "3gb", "3Gi", "3072m", "3221225472", " 3g\r"})
    void givenTheVariable_whenRead_thenItComesBeforeTheOption(String text) throws Exception {
        assertThat(ProcessLimit.read(text, List.of("-Ddunlin.memoryLimit=1g"), root).limitBytes())
                .isEqualTo(3 * GIB);
    }

    @ParameterizedTest
    @ValueSource(strings = {"2048", "1.5g", "-1", "much", "99999999999999t"})
    void givenNoUsableSize_whenRead_thenTheErrorShowsAnExample(String text) {
        assertThatThrownBy(() -> ProcessLimit.read(text, List.of(), root))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("DUNLIN_MEMORY", "such as 2g", text);
    }
}
