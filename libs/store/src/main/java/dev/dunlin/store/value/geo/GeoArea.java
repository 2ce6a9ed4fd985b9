// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.geo;

/// An area in which places are searched.
public interface GeoArea {
    /// What [#distance] returns for a position that is outside.
    double OUTSIDE = -1;

    /// Receives ranges of place numbers.
    @FunctionalInterface
    interface RangeVisitor {
        /// @param from the first number
        /// @param to the first number after the range
        /// @return whether to go on
        boolean visit(long from, long to);
    }

    /// {@return metres from the centre to a position, or [#OUTSIDE]}
    double distance(double longitude, double latitude);

    /// Visits the ranges of all boxes that may contain positions in this area.
    void forEachRange(RangeVisitor visitor);

    /// {@return how many steps of work [#distance] takes}
    int stepsPerPlace();
}
