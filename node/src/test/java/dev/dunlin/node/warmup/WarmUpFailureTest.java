// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.config.CommandLine;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WarmUpFailureTest {
    @TempDir private Path temporary;

    private static final class IdleNodes implements WarmUp.RealNodes {
        @Override
        public Activity activity() {
            return Activity.IDLE;
        }

        @Override
        public boolean anyLossless() {
            return false;
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void givenAnUncheckedFailure_whenTheWarmUpRuns_thenOnlyItEndsAndLeavesNoFile(boolean isError)
            throws Exception {
        var warmUp =
                new WarmUp(
                        CommandLine.parse(List.of(), InputStream.nullInputStream()).settings(),
                        Map.of("DUNLIN_WARM_UP_MS", "60000", "TMPDIR", temporary.toString()));

        warmUp.run(
                () -> {
                    if (isError) {
                        throw new NoClassDefFoundError("planted");
                    }
                    throw new IllegalStateException("planted");
                },
                new IdleNodes());

        assertThat(temporary).isEmptyDirectory();
    }
}
