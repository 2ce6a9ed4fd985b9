// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.data;

import dev.dunlin.benchmarks.server.ControlClient;
import java.io.IOException;
import java.util.List;

/// What a server must hold of one shape: the number of items, and the version of each.
///
/// Thread: one at a time. The writing client owns it while it runs.
public final class Model {
    static final int VERSION_MAX = Byte.MAX_VALUE;

    /// A prime above any number of items, so that changes reach every item before they repeat one.
    private static final long STRIDE = 2_654_435_761L;

    private final Shape shape;
    private final byte[] versions;
    private long changes;

    /// @param items a multiple of [Shape#BLOCK_ITEMS]
    public Model(Shape shape, int items) {
        this(shape, new byte[items], 0);
    }

    private Model(Shape shape, byte[] versions, long changes) {
        this.shape = shape;
        this.versions = versions;
        this.changes = changes;
    }

    /// Writes whole blocks until there are `itemsMax` items, or the server of the first slot uses `usedBytesMax`.
    public static Model fill(Pipeline server, Shape shape, int itemsMax, long usedBytesMax)
            throws IOException {
        int items = 0;
        try (var control = new ControlClient(server.port(Keys.FIRST_SLOT))) {
            boolean full = false;
            for (int block = 1; items < itemsMax && !full; block++) {
                server.send(shape.create(items));
                items += Shape.BLOCK_ITEMS;
                // INFO stalls the pipeline, so it is not sent after every block.
                full =
                        block % 8 == 0
                                && Long.parseLong(control.info("memory", "used_memory"))
                                        >= usedBytesMax;
            }
        }
        server.finish();
        return new Model(shape, items);
    }

    /// Reads every item, and counts the keys. The commands are short, whereas DEBUG DIGEST would block a node until it fails over.
    ///
    /// @throws IOException with the first difference
    public static void compare(Pipeline servers, List<Model> models) throws IOException {
        compare(servers, models, 0, 0);
    }

    /// @param otherKeys how many keys belong to none of the models
    /// @param evictableKeys how many further keys there may be
    public static void compare(
            Pipeline servers, List<Model> models, int otherKeys, long evictableKeys)
            throws IOException {
        long keys = otherKeys + countEqualKeys(servers, models);
        long found = servers.countKeys();
        if (found < keys || found > keys + evictableKeys) {
            throw new IOException(
                    "data differs: there are "
                            + found
                            + " keys, not "
                            + keys
                            + (evictableKeys == 0 ? "" : " to " + (keys + evictableKeys)));
        }
    }

    /// Reads every item.
    ///
    /// @return how many keys of the models were not evicted
    /// @throws IOException with the first difference
    public static long countEqualKeys(Pipeline servers, List<Model> models) throws IOException {
        long keys = 0;
        for (Model model : models) {
            for (int first = 0; first < model.items(); first += Shape.BLOCK_ITEMS) {
                servers.send(model.read(first));
            }
            servers.send(
                    model.shape.count(model.items(), (int) Math.min(model.changes, model.items())));
            keys += model.keys();
        }
        servers.finish();
        return keys - servers.evictedKeys();
    }

    public int items() {
        return versions.length;
    }

    public int keys() {
        return shape.keys(items());
    }

    /// {@return the next write} The model counts it as done, so the caller must send it until it succeeds.
    public Request nextChange() {
        int item = (int) (changes++ % items() * STRIDE % items());
        versions[item] = (byte) (versions[item] % VERSION_MAX + 1);
        return shape.change(item, versions[item]);
    }

    /// {@return commands that read the block that begins with item `first`, with their replies}
    public List<Request> read(int first) {
        return shape.read(first, item -> versions[item]);
    }

    /// {@return the present state, which later changes do not affect}
    public Model copy() {
        return new Model(shape, versions.clone(), changes);
    }
}
