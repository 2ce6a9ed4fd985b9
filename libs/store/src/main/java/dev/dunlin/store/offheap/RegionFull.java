// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.offheap;

/// A block could not be allocated. The change in progress is only partly applied.
public final class RegionFull extends OutOfMemoryError {
    private static final long serialVersionUID = 1;

    public RegionFull(String message) {
        super(message);
    }
}
