// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.encoding;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PackIndexTest {
    private final ListpackElement element = new ListpackElement();
    private final PackIndex index = new PackIndex();
    private final List<String> model = new ArrayList<>();

    /// Values are drawn from the same texts as members, and must not be found. The largest blobs get no tables.
    @ParameterizedTest
    @CsvSource({
        "1, false, 300, 0",
        "3, false, 100, 0",
        "2, true, 200, 0",
        "2, true, 20, 0",
        "2, true, 40, 8180"
    })
    void givenSearchesBetweenChanges_whenComparedWithAList_thenTheyAgree(
            int group, boolean backlens, int texts, int fillers) {
        var random = new SplittableRandom(group + texts);
        try (NativeBlob room = NativeBlob.of(new byte[1 << 17])) {
            long blob = room.address();
            PackFrame.writeEmpty(blob);
            for (int i = 0; i < fillers * group; i++) {
                append(blob, backlens, "f" + i);
            }
            for (int i = 0; i < (fillers > 0 ? 60 : 4000); i++) {
                String text = text(random.nextInt(texts));
                int place = search(blob, group, backlens, text);
                if (place == PackFrame.NOT_FOUND) {
                    for (int k = 0; k < group; k++) {
                        append(blob, backlens, k == 0 ? text : text(random.nextInt(texts)));
                    }
                } else if (random.nextInt(40) == 0) {
                    model.subList(index.found(), index.found() + group).clear();
                    if (backlens) {
                        Listpack.delete(blob, place, group);
                    } else {
                        Pack.delete(blob, place, group);
                    }
                    index.changedAt(place);
                } else if (random.nextInt(40) == 0) {
                    index.reset();
                    int at = random.nextInt(model.size());
                    int found = backlens ? index.existing(blob, at) : index.placeInPack(blob, at);
                    assertThat(found).isEqualTo(place(blob, at, backlens));
                }
            }
        }
    }

    private int search(long blob, int group, boolean backlens, String text) {
        int expected = 0;
        while (expected < model.size() && !model.get(expected).equals(text)) {
            expected += group;
        }
        try (NativeBlob wanted = NativeBlob.of((text + " ").getBytes(UTF_8))) {
            element.ofMemory(wanted.address(), text.length());
            int place =
                    backlens
                            ? index.findInListpack(blob, element)
                            : index.findInPack(blob, element, group);
            if (expected == model.size()) {
                assertThat(place).isEqualTo(PackFrame.NOT_FOUND);
            } else {
                assertThat(place).isEqualTo(place(blob, expected, backlens));
                assertThat(index.found()).isEqualTo(expected);
            }
            return place;
        }
    }

    private static int place(long blob, int at, boolean backlens) {
        return (int) (PackFrame.skip(blob + PackFrame.first(blob), at, backlens) - blob);
    }

    private void append(long blob, boolean backlens, String text) {
        model.add(text);
        element.ofBytes(text.getBytes(UTF_8));
        if (backlens) {
            Listpack.append(blob, element);
        } else {
            Pack.append(blob, element);
        }
    }

    /// {@return integers of every size, short and long strings, and strings with the same end}
    private static String text(int number) {
        return switch (number % 4) {
            case 0 -> Long.toString((long) (number % 8 == 0 ? 1 : -1) << (number / 4));
            case 1 -> "x".repeat(number / 4 * 3);
            case 2 -> number + ":same";
            default -> "m" + number;
        };
    }
}
