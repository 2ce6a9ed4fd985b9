// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.SystemTest;
import io.netty.buffer.PooledByteBufAllocator;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

@SystemTest
class BufferMemoryTest {
    /// Uses up the buffer memory of its own process.
    static final class Filler {
        private Filler() {}

        public static void main(String[] args) {
            var warnings = new ListAppender<ILoggingEvent>();
            warnings.start();
            var log = (Logger) LoggerFactory.getLogger(BufferMemory.class);
            log.setLevel(Level.WARN);
            log.setAdditive(false);
            log.addAppender(warnings);
            try {
                PooledByteBufAllocator.DEFAULT.directBuffer(16 << 20);
            } catch (OutOfMemoryError full) {
                System.out.println("refused");
            }
            for (int i = 0; i < 12; i++) {
                BufferMemory.required(1 << 20).writeLong(i);
            }
            System.out.println("all received " + warnings.list);
        }
    }

    @Test
    void givenTheLaunchersOptions_whenMemoryRunsOut_thenItWarnsOnceAndCollectsNoGarbage()
            throws Exception {
        String output =
                Programs.output(
                        "",
                        Programs.JAVA,
                        "@../bin/lib/node.options",
                        "-XX:MaxDirectMemorySize=8m",
                        "-XX:TieredStopAtLevel=1",
                        "-Xlog:gc",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Filler.class.getName());

        // The JDK collects garbage before it sleeps.
        assertThat(output)
                .contains("refused", "all received")
                .doesNotContain("System.gc()")
                .containsOnlyOnce("out of buffer memory");
    }
}
