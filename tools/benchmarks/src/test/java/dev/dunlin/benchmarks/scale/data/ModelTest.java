// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Plants differences in a real server, which the comparison must find.
class ModelTest {
    private static final int ITEMS = 2 * Shape.BLOCK_ITEMS;
    private static final Strings STRINGS = new Strings("s", 100);

    @AutoClose private RedisServer server;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        server = Judge.startNewest(directory);
    }

    @Test
    void givenEachShape_whenWritesAreRepeatedOrOneIsLost_thenOnlyTheLossIsFound()
            throws IOException {
        List<Shape> shapes = new ArrayList<>(List.of(STRINGS, new MixedKeys()));
        Collections.addAll(shapes, LargeKey.values());
        for (Shape shape : shapes) {
            Model model = fill(shape);
            Request lost = model.nextChange();
            send(Stream.generate(model::nextChange).limit(ITEMS / 2).toList());
            assertDiffers(model, false);

            send(List.of(lost, lost));
            compare(model, false);

            Model earlier = model.copy();
            send(Stream.generate(model::nextChange).limit(2 * ITEMS).toList());
            compare(model, false);
            assertDiffers(earlier, false);
        }
    }

    @Test
    void givenSmallKeys_whenOneIsChangedMissingOrExtra_thenItIsFound() throws IOException {
        assertFinds(STRINGS, "SETRANGE", Keys.of("s", ITEMS - 1), 98, "xx");
        assertFinds(STRINGS, "RENAME", Keys.of("s", 0), "other");
        assertFinds(STRINGS, "SET", "extra", 1);
        assertFinds(new MixedKeys(), "HSET", Keys.of("m", 0), "extra", 1);
        assertFinds(new MixedKeys(), "RPOPLPUSH", Keys.of("m", 1), Keys.of("m", 1));
        assertFinds(new MixedKeys(), "SADD", Keys.of("m", 2), 7);
        assertFinds(new MixedKeys(), "ZINCRBY", Keys.of("m", 3), 1, "last");
        assertFinds(new MixedKeys(), "PERSIST", Keys.of("m", 4));
    }

    @Test
    void givenALargeKey_whenItHasAnExtraElement_thenItIsFound() throws IOException {
        assertFinds(LargeKey.LIST, "RPUSH", Keys.named("list"), "extra");
        assertFinds(LargeKey.HASH, "HSET", Keys.named("hash"), "extra", 1);
        assertFinds(LargeKey.SORTED_SET, "ZADD", Keys.named("sorted_set"), "inf", "extra");
        assertFinds(LargeKey.STREAM, "XADD", Keys.named("stream"), "*", "extra", 1);
    }

    @Test
    void givenAPendingEntry_whenItsConsumerOrCountDiffers_thenItIsFound() throws IOException {
        String key = Keys.named("pending");
        assertFinds(LargeKey.PENDING, "XCLAIM", key, "workers", "worker5", 0, "7-1", "JUSTID");
        assertFinds(LargeKey.PENDING, "XCLAIM", key, "workers", "worker0", 0, "7-1");
    }

    @Test
    void givenACache_whenKeysAreMissingOrChanged_thenOnlyTheChangeIsADifference()
            throws IOException {
        Model model = fill(STRINGS);
        send(List.of(Request.of(0, "DEL", Keys.of("s", 3))));
        compare(model, true);

        send(List.of(STRINGS.change(4, 1)));
        assertDiffers(model, true);
    }

    @Test
    void givenALimitOfMemory_whenFilling_thenTheModelHasWhatFitted() throws IOException {
        try (var pipeline = pipeline(false)) {
            Model model = Model.fill(pipeline, STRINGS, 1_000_000, 3 << 20);

            assertThat(model.items()).isBetween(ITEMS, 50_000);
            compare(model, false);
        }
    }

    private void assertFinds(Shape shape, Object... planted) throws IOException {
        Model model = fill(shape);
        compare(model, false);
        send(List.of(Request.of(0, planted)));
        assertDiffers(model, false);
    }

    private void assertDiffers(Model model, boolean evicts) {
        assertThatThrownBy(() -> compare(model, evicts)).hasMessageStartingWith("data differs");
    }

    private Model fill(Shape shape) throws IOException {
        send(List.of(Request.of(0, "FLUSHALL")));
        try (var pipeline = pipeline(false)) {
            return Model.fill(pipeline, shape, ITEMS, Long.MAX_VALUE);
        }
    }

    private void send(List<Request> requests) throws IOException {
        try (var pipeline = pipeline(false)) {
            pipeline.send(requests);
            pipeline.finish();
        }
    }

    private void compare(Model model, boolean evicts) throws IOException {
        try (var pipeline = pipeline(evicts)) {
            Model.compare(pipeline, List.of(model));
        }
    }

    private Pipeline pipeline(boolean evicts) {
        return new Pipeline(_ -> server.port(), evicts);
    }
}
