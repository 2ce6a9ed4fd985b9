// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import dev.dunlin.formats.memory.Blob;
import java.io.IOException;

/// The elements of a list that is stored as a series of nodes: packed blobs or, for large ones, single elements.
final class QuicklistElements implements Elements {
    private static final int PLAIN = 1;
    private static final int PACKED = 2;
    private final RdbDecoder decoder;

    /// Whether the nodes are listpacks or plain elements. Otherwise they are ziplists.
    private final boolean withContainers;

    private long nodesLeft;

    /// The current node, without any elements left between two nodes.
    private Elements node;

    QuicklistElements(RdbDecoder decoder, long nodes, boolean withContainers) {
        this.decoder = decoder;
        this.withContainers = withContainers;
        this.nodesLeft = nodes;
        this.node = new StringElements(decoder, 0);
    }

    @Override
    public long count() {
        return COUNT_UNKNOWN;
    }

    @Override
    public boolean next() throws IOException {
        while (!node.next()) {
            if (nodesLeft == 0) {
                return false;
            }
            nodesLeft--;
            node = readNode();
        }
        return true;
    }

    @Override
    public Blob element() {
        return node.element();
    }

    private Elements readNode() throws IOException {
        if (!withContainers) {
            return ZiplistElements.of(decoder.readBlob(), decoder);
        }
        long container = decoder.readNumber();
        if (container == PLAIN) {
            return new Single(decoder.readBlob());
        }
        if (container == PACKED) {
            return ListpackElements.of(decoder.readBlob(), decoder);
        }
        throw decoder.corrupt("list node of container type " + Long.toUnsignedString(container));
    }

    /// A node that is a single element.
    private static final class Single implements Elements {
        private Blob element;
        private boolean taken;

        Single(Blob element) {
            this.element = element;
        }

        @Override
        public long count() {
            return 1;
        }

        @Override
        public boolean next() {
            if (taken) {
                element = Blob.EMPTY;
                return false;
            }
            taken = true;
            return true;
        }

        @Override
        public Blob element() {
            return element;
        }
    }
}
