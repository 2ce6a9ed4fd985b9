// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.base.config.StoredConfiguration;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigurationFileTest {
    private static final String PLAIN = "nodes.conf.stored";
    private static final String COPY = PLAIN + ".copy";
    private static final ConfigItem APP = new ConfigItem(ConfigItem.Kind.USER, "app");
    private static final StoredConfiguration FIRST =
            StoredConfiguration.EMPTY.next(Map.of(APP, "on +get"), List.of());

    @TempDir private Path dir;
    private ConfigurationFile file;

    @BeforeEach
    void write() throws Exception {
        file = new ConfigurationFile(dir.resolve("nodes.conf"));
        file.write(FIRST);
    }

    @ParameterizedTest
    @ValueSource(strings = {PLAIN, COPY})
    void givenAnyDamageToOneFile_whenRead_thenItIsRestoredAndTheDamagedOneIsKept(String name)
            throws Exception {
        Path path = dir.resolve(name);
        byte[] intact = Files.readAllBytes(path);
        var damages = new ArrayList<>(List.of(new byte[intact.length]));
        for (int at = 0; at < intact.length; at++) {
            byte[] flipped = intact.clone();
            flipped[at] ^= 2;
            damages.add(flipped);
            if (at % 5 == 0) {
                damages.add(Arrays.copyOf(intact, at));
            }
        }

        for (byte[] damaged : damages) {
            assertThat(file.differing(FIRST)).isNull();
            Files.write(path, damaged);
            assertThat(file.differing(FIRST)).isEqualTo(path);
            assertThat(file.read()).isEqualTo(FIRST);
            assertThat(path).hasBinaryContent(intact);
            assertThat(dir.resolve(name + ".damaged")).hasBinaryContent(damaged);
        }
        Files.delete(path);
        assertThat(file.read()).isEqualTo(FIRST);
        assertThat(path).hasBinaryContent(intact);
    }

    @Test
    void givenAFlippedBitInBothFiles_whenRead_thenItIsRefusedAndNothingChanges() throws Exception {
        String plain = FIRST.text().replace("+get", "+set");
        String copy = Files.readString(dir.resolve(COPY)).replace("app", "aqp");
        Files.writeString(dir.resolve(PLAIN), plain);
        Files.writeString(dir.resolve(COPY), copy);

        assertThatThrownBy(file::read).hasMessageContainingAll("checksum is wrong", COPY);
        assertThat(dir.resolve(PLAIN)).hasContent(plain);
        assertThat(dir.resolve(COPY)).hasContent(copy);
    }

    @Test
    void givenThePlainFileOfAnOlderRelease_whenRead_thenItCountsAndGetsItsCopy() throws Exception {
        var second = FIRST.next(Map.of(APP, "off"), List.of());
        Files.writeString(dir.resolve(PLAIN), second.text());

        assertThat(file.read()).isEqualTo(second);
        assertThat(dir.resolve(COPY)).content().endsWith(second.text());
    }
}
