// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Needs;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class TimeSliceTest {
    private static final Path SELF = Path.of("/proc/thread-self");

    @Test
    void givenAThread_whenItsSliceIsSet_thenTheKernelShowsIt() throws Exception {
        Needs.linux();
        var check = new FutureTask<Void>(TimeSliceTest::setAndCheck);
        // A thread of its own, because it cannot get its priority back.
        Thread.ofPlatform().name("sliced").start(check);
        check.get();
    }

    private static Void setAndCheck() throws Exception {
        int id = Integer.parseInt(SELF.toRealPath().getFileName().toString());

        assertThat(TimeSlice.set(id, 19, 5_000_000)).isTrue();

        assertThat(Files.readAllLines(SELF.resolve("stat")).getFirst().split(" ", -1)[18])
                .isEqualTo("19");
        Version kernel = Version.parse(System.getProperty("os.version").split("[-+]", -1)[0]);
        if (kernel.compareTo(Version.parse("6.12")) >= 0 && Files.exists(SELF.resolve("sched"))) {
            assertThat(Files.readAllLines(SELF.resolve("sched")))
                    .anyMatch(line -> line.matches("se\\.slice +: +5000000"));
        }
        return null;
    }
}
