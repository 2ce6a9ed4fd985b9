// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.geo;

/// An area in which places are searched.
public interface GeoArea {

    /// Receives ranges of place numbers.
    @FunctionalInterface
    interface RangeVisitor {
        /// @param from the first number
        /// @param to the first number after the range
        /// @return whether to go on
        boolean visit(long from, long to);
    }

    /// {@return the longitude of the centre}
    double longitude();

    /// {@return the latitude of the centre}
    double latitude();

    boolean contains(double otherLongitude, double otherLatitude);

    /// {@return metres from the centre to a position}
    default double distance(double otherLongitude, double otherLatitude) {
        return Geohash.distance(longitude(), latitude(), otherLongitude, otherLatitude);
    }

    /// {@return true only if [#distance] is more than `meters`} It takes much less time than that.
    default boolean isSurelyFarther(double otherLongitude, double otherLatitude, double meters) {
        return Geohash.isSurelyFarther(
                longitude(), latitude(), otherLongitude, otherLatitude, meters);
    }

    /// Visits the ranges of all boxes that may contain positions in this area.
    void forEachRange(RangeVisitor visitor);

    /// {@return how many steps of work [#contains] takes}
    int stepsPerPlace();
}
