// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.sortedset;

import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.store.value.collection.SortedSetValue;
import dev.dunlin.store.value.geo.GeoArea;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// The places that a search has found. If only the nearest or the farthest few are wanted, the others are dropped on the way.
///
/// Thread: the node's loop; valid for one command.
final class FoundPlaces {
    /// So many places are collected at least before those that are not wanted are dropped.
    private static final int SURPLUS_MIN = 16;

    private static final Comparator<Place> NEAREST_FIRST =
            (left, right) -> Double.compare(left.distance, right.distance);
    private static final Comparator<Place> FARTHEST_FIRST =
            (left, right) -> Double.compare(right.distance, left.distance);

    @SuppressWarnings("ArrayRecordComponent") // Nobody else keeps it.
    record Place(byte[] member, double score, double distance, double longitude, double latitude) {}

    private final List<Place> places = new ArrayList<>();
    private final HeapRoom room = new HeapRoom();
    private final GeoSearchRequest.Sort sort;
    private final GeoArea area;
    private final boolean needsDistance;
    private final boolean any;
    private final long wanted;

    /// The distance of the last wanted place, once others have been dropped. Comparisons with NaN are false.
    private double bound = Double.NaN;

    FoundPlaces(GeoSearchRequest request, GeoArea area) {
        this.sort = request.sort();
        this.area = area;
        this.needsDistance =
                sort != GeoSearchRequest.Sort.NONE
                        || request.withDistance()
                        || request.storesDistance();
        this.any = request.any();
        this.wanted = request.count() > 0 ? request.count() : Long.MAX_VALUE;
    }

    /// {@return whether the search may stop}
    boolean areEnough() {
        return any && places.size() >= wanted;
    }

    /// Adds a place that lies in the area.
    void add(SortedSetValue element, double longitude, double latitude) {
        if (sort == GeoSearchRequest.Sort.ASCENDING
                && bound >= 0
                && area.isSurelyFarther(longitude, latitude, bound)) {
            return;
        }
        double distance = needsDistance ? area.distance(longitude, latitude) : 0;
        // Of two places at the same distance, the one that was found first comes first.
        if (sort == GeoSearchRequest.Sort.DESCENDING ? distance <= bound : distance >= bound) {
            return;
        }
        byte[] member = room.keep(HeapRoom.copy(element.memberAddress(), element.memberBytes()));
        places.add(new Place(member, element.score(), distance, longitude, latitude));
        if (places.size() - wanted >= Math.max(wanted, SURPLUS_MIN)) {
            bound = result().getLast().distance;
        }
    }

    /// {@return the wanted places in their order}
    List<Place> result() {
        if (sort != GeoSearchRequest.Sort.NONE) {
            places.sort(sort == GeoSearchRequest.Sort.ASCENDING ? NEAREST_FIRST : FARTHEST_FIRST);
        }
        if (places.size() > wanted) {
            places.subList((int) wanted, places.size()).clear();
        }
        return places;
    }
}
