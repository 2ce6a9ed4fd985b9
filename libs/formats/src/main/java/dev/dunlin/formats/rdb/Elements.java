// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import dev.dunlin.formats.memory.Blob;
import java.io.IOException;

/// A cursor over the elements of a collection, in the order of the file, however they are packed. It starts
/// before the first element.
interface Elements {
    /// What [#count] returns when the number is known only at the end.
    long COUNT_UNKNOWN = -1;

    /// {@return how many elements there are altogether, or [#COUNT_UNKNOWN]}
    long count();

    /// Moves to the next element, and reads it if necessary.
    ///
    /// @return false after the last element
    boolean next() throws IOException;

    /// {@return the current element}
    Blob element();

    /// Adds the next element to a run, and passes it. There is no current element afterwards.
    ///
    /// @return false after the last element
    default boolean addNext(ElementRun run) throws IOException {
        boolean found = next();
        if (found) {
            run.add(element());
        }
        return found;
    }

    /// Skips the remaining elements.
    default void drain() throws IOException {
        while (next()) {
            // Reading an element also checks it.
        }
    }
}
