// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.json;

/// How large a document may become.
///
/// The size of a document depends on its history, so it differs between copies. A copy therefore gets far more room
/// than a client does, and never refuses what a Dunlin primary has accepted.
public enum JsonLimits {
    /// For the commands of clients. Redis cannot load a deeper document.
    CLIENT(127, 64, 4096),

    /// For commands that a primary has run. The text of a document is at most six times as long as the document, so it
    /// fits into one buffer.
    COPY(512, 320, 1 << 20),

    /// As far as the offset in a word reaches. It applies to files, because a write can leave a document above the
    /// limit that it was checked against.
    BLOCK(512, 512, 1 << 20);

    private final int depthMax;
    private final int mebibytesMax;
    private final int numberBytesMax;

    JsonLimits(int depthMax, int mebibytesMax, int numberBytesMax) {
        this.depthMax = depthMax;
        this.mebibytesMax = mebibytesMax;
        this.numberBytesMax = numberBytesMax;
    }

    public int bytesMax() {
        return mebibytesMax << 20;
    }

    /// {@return how long the text of a number may be}
    int numberBytesMax() {
        return numberBytesMax;
    }

    /// @throws JsonException unless so many containers may lie in each other
    public void requireDepth(int depth) {
        if (depth > depthMax) {
            throw new JsonException("ERR a JSON document may have at most " + depthMax + " levels");
        }
    }

    /// @throws JsonException unless a document may have so many bytes
    public void requireBytes(long bytes) {
        if (bytes > bytesMax()) {
            throw new JsonException(
                    "ERR a JSON document may take at most " + mebibytesMax + " MiB");
        }
    }
}
