// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import dev.dunlin.formats.memory.Blob;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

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

    private long leftInNode;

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
        if (!reachElement()) {
            return false;
        }
        leftInNode--;
        return node.next();
    }

    /// Reads nodes until one has an element left. {@return false at the end of the list}
    private boolean reachElement() throws IOException {
        while (leftInNode == 0) {
            // A long element must not stay on the heap while the next node is read.
            node = new StringElements(decoder, 0);
            if (nodesLeft == 0) {
                return false;
            }
            nodesLeft--;
            node = readNode();
            leftInNode = node.count();
        }
        return true;
    }

    boolean isBetweenNodes() {
        return leftInNode == 0;
    }

    boolean isAtEnd() {
        return isBetweenNodes() && nodesLeft == 0;
    }

    /// See [RdbValue.ListElements#nextListpack].
    @Nullable Blob nextListpack(int bytesMax) throws IOException {
        if (isBetweenNodes()
                && reachElement()
                && node instanceof ListpackElements listpack
                && listpack.isStorable()
                && listpack.blob().bytes() <= bytesMax) {
            leftInNode = 0;
            return listpack.blob();
        }
        return null;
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
        private final Blob element;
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
