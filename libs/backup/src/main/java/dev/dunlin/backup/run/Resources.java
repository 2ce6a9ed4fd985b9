// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.run;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;

/// Closes whatever several threads have opened, the last first.
///
/// Thread: any.
public final class Resources implements Closeable {
    private final ArrayDeque<Closeable> open = new ArrayDeque<>();

    public synchronized <T extends Closeable> T add(T resource) {
        open.push(resource);
        return resource;
    }

    @Override
    public synchronized void close() throws IOException {
        IOException failure = null;
        while (!open.isEmpty()) {
            try {
                open.pop().close();
            } catch (IOException e) {
                if (failure == null) {
                    failure = e;
                } else {
                    failure.addSuppressed(e);
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
