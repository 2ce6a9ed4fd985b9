// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.geo;

import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.TreeSet;

/// A polygon whose edges are straight lines in the plane of longitude and latitude. No edge crosses the 180th meridian.
public final class GeoPolygon implements GeoArea {
    private static final long LAST_PLACE = (1L << (2 * Geohash.STEPS)) - 1;

    private final double[] longitudes;
    private final double[] latitudes;
    private final double centreLongitude;
    private final double centreLatitude;

    /// The arrays have one element for each vertex. The centre is the mean of the vertices on the sphere.
    public GeoPolygon(double[] longitudes, double[] latitudes) {
        this.longitudes = longitudes;
        this.latitudes = latitudes;
        double x = 0;
        double y = 0;
        double z = 0;
        for (int i = 0; i < longitudes.length; i++) {
            double longitude = Math.toRadians(longitudes[i]);
            double latitude = Math.toRadians(latitudes[i]);
            x += Math.cos(latitude) * Math.cos(longitude);
            y += Math.cos(latitude) * Math.sin(longitude);
            z += Math.sin(latitude);
        }
        centreLongitude = Math.toDegrees(Math.atan2(y, x));
        centreLatitude = Math.toDegrees(Math.atan2(z, Math.hypot(x, y)));
    }

    @Override
    public int stepsPerPlace() {
        return longitudes.length;
    }

    @Override
    public double longitude() {
        return centreLongitude;
    }

    @Override
    public double latitude() {
        return centreLatitude;
    }

    /// A position is inside if an odd number of edges lies east of it.
    @Override
    public boolean contains(double longitude, double latitude) {
        int edges = 0;
        for (int to = 0; to < longitudes.length; to++) {
            int from = (to == 0 ? longitudes.length : to) - 1;
            if ((latitudes[from] > latitude) != (latitudes[to] > latitude)) {
                double part = (latitude - latitudes[to]) / (latitudes[from] - latitudes[to]);
                if (longitudes[to] + part * (longitudes[from] - longitudes[to]) > longitude) {
                    edges++;
                }
            }
        }
        return edges % 2 != 0;
    }

    /// Uses the smallest boxes that are as large as the polygon's extent, so that the boxes of its four corners cover it.
    @Override
    public void forEachRange(RangeVisitor visitor) {
        DoubleSummaryStatistics east = Arrays.stream(longitudes).summaryStatistics();
        DoubleSummaryStatistics north = Arrays.stream(latitudes).summaryStatistics();
        int steps = Geohash.STEPS;
        while (steps > 0
                && (Geohash.east(0, steps) - Geohash.west(0, steps) < east.getMax() - east.getMin()
                        || Geohash.north(0, steps) - Geohash.south(0, steps)
                                < north.getMax() - north.getMin())) {
            steps--;
        }
        int shift = 2 * (Geohash.STEPS - steps);
        var boxes = new TreeSet<Long>();
        // The eastern and northern edge of the map belong to no box.
        double lastLongitude = Geohash.longitude(LAST_PLACE, Geohash.STEPS);
        double lastLatitude = Geohash.latitude(LAST_PLACE, Geohash.STEPS);
        for (double longitude : List.of(east.getMin(), east.getMax())) {
            for (double latitude : List.of(north.getMin(), north.getMax())) {
                boxes.add(
                        Geohash.encode(
                                        Math.min(longitude, lastLongitude),
                                        Math.min(latitude, lastLatitude),
                                        Geohash.STEPS)
                                >> shift);
            }
        }
        for (long box : boxes) {
            if (!visitor.visit(box << shift, (box + 1) << shift)) {
                return;
            }
        }
    }
}
