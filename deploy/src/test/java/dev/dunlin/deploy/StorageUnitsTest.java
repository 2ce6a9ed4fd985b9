// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The units that use an archive or a backup location. `servers-check` runs them under systemd.
class StorageUnitsTest {
    private static List<String> values(String unit, String name) throws IOException {
        return Files.readAllLines(Path.of("packages", "dunlin-" + unit + ".service")).stream()
                .filter(line -> line.startsWith(name + "="))
                .map(line -> line.substring(name.length() + 1))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"archive", "backup", "rehearsal"})
    void givenAMountThatSquashesRoot_whenAUnitStarts_thenItWaitsAndNeedsNoRightOfRoot(String unit)
            throws IOException {
        assertThat(values(unit, "StateDirectory")).isEmpty();
        assertThat(values(unit, "ExecStartPre")).noneMatch(command -> command.startsWith("+"));
        assertThat(values(unit, "After")).anyMatch(units -> units.contains("remote-fs.target"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"archive", "backup"})
    void givenATemporaryDirectory_whenAUnitStarts_thenOnlyThatIsRefused(
            String unit, @TempDir Path home) throws Exception {
        String guard = values(unit, "ExecStartPre").getFirst().replace("$$", "$");
        String script =
                """
                for place in /tmp /var/tmp/a /tmpfs/a /mnt/tmp/a; do
                  OPTIONS="$place --seed a" %s || echo "refused $place."
                done
                """
                        .formatted(guard);

        assertThat(new Shell(home).run(script))
                .contains("refused /tmp.", "refused /var/tmp/a.")
                .doesNotContain("refused /tmpfs", "refused /mnt");
    }
}
