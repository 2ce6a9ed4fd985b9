// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import dev.dunlin.formats.memory.Blob;
import java.io.IOException;

/// Elements that the file contains as separate strings, one after the other.
final class StringElements implements Elements {
    private final RdbDecoder decoder;
    private final long count;
    private long left;
    private Blob element = Blob.EMPTY;

    StringElements(RdbDecoder decoder, long count) {
        this.decoder = decoder;
        this.count = count;
        this.left = count;
    }

    @Override
    public long count() {
        return count;
    }

    @Override
    public boolean next() throws IOException {
        if (left == 0) {
            return false;
        }
        left--;
        element = decoder.readBlob();
        return true;
    }

    @Override
    public boolean addNext(ElementRun run) throws IOException {
        if (left == 0) {
            return false;
        }
        left--;
        decoder.readInto(run);
        return true;
    }

    @Override
    public Blob element() {
        return element;
    }
}
