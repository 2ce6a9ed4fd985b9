// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.follow;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeySetTest {
    @Test
    void givenRandomChanges_whenTheFileDoublesSeveralTimes_thenItAnswersAsASetInMemory(
            @TempDir Path temp) throws IOException {
        var random = new Random(1);
        Set<List<Integer>> model = new HashSet<>();
        try (var set = new KeySet(temp)) {
            for (int i = 0; i < 12_000; i++) {
                List<Integer> key = List.of(random.nextInt(2), random.nextInt(2000));
                byte[] name = key.getLast().toString().getBytes(UTF_8);

                assertThat(set.contains(key.getFirst(), name)).isEqualTo(model.contains(key));
                if (random.nextInt(3) == 0) {
                    set.remove(key.getFirst(), name);
                    model.remove(key);
                } else {
                    assertThat(set.add(key.getFirst(), name)).isEqualTo(model.add(key));
                }
            }
        }
    }
}
