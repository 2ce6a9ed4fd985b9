// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit;

import java.util.ArrayList;

/// What a test has opened, for a field with `@AutoClose`. It closes all elements in their order, and forgets them.
@SuppressWarnings("serial")
public final class Opened<T extends AutoCloseable> extends ArrayList<T> {
    /// Adds an element, and returns it.
    public <E extends T> E keep(E element) {
        add(element);
        return element;
    }

    public void close() throws Exception {
        while (!isEmpty()) {
            removeFirst().close();
        }
    }
}
