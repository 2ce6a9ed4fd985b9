// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.geo;

/// Positions on the earth as 52-bit geohashes, and distances between them. Constants and the order
/// of operations are those of Redis, so that results are the same to the last digit.
///
/// ```
/// bit  51 50 49 48 ...   1 0        the square is halved again and again: by longitude, by latitude, by longitude ...
///      lon lat lon lat   lon lat    places near each other mostly have numbers near each other
/// ```
///
/// A box is identified by a geohash with fewer bits. It contains all positions whose geohashes
/// begin with these bits.
///
/// Thread: stateless.
public final class Geohash {
    /// Halvings of each coordinate in a position's geohash.
    public static final int STEPS = 26;

    public static final double LONGITUDE_MAX = 180;

    /// Where the square of the Mercator projection ends.
    public static final double LATITUDE_MAX = 85.05112878;

    private static final double EARTH_RADIUS_METERS = 6372797.560856;
    private static final double MERCATOR_MAX = 20037726.37;
    private static final double RADIANS = Math.PI / 180.0;
    private static final double FULL_LATITUDE_MAX = 90;
    private static final double ROUNDING_MARGIN = 1 + 1e-9;
    private static final long EVEN_BITS = 0x5555_5555_5555_5555L;
    private static final long ODD_BITS = 0xAAAA_AAAA_AAAA_AAAAL;

    private Geohash() {}

    /// {@return the geohash of the box of `steps` halvings that a position is in}
    public static long encode(double longitude, double latitude, int steps) {
        return encode(longitude, latitude, LATITUDE_MAX, steps);
    }

    /// {@return the number in the public geohash, whose latitudes reach the poles}
    public static long encodeStandard(double longitude, double latitude) {
        return encode(longitude, latitude, FULL_LATITUDE_MAX, STEPS);
    }

    private static long encode(double longitude, double latitude, double latitudeMax, int steps) {
        double ofLatitude = (latitude + latitudeMax) / (latitudeMax - -latitudeMax);
        double ofLongitude = (longitude + LONGITUDE_MAX) / (LONGITUDE_MAX - -LONGITUDE_MAX);
        ofLatitude *= 1L << steps;
        ofLongitude *= 1L << steps;
        return spread((long) ofLatitude & 0xFFFF_FFFFL)
                | spread((long) ofLongitude & 0xFFFF_FFFFL) << 1;
    }

    /// {@return the longitude in the middle of a box}
    public static double longitude(long bits, int steps) {
        double middle = (west(bits, steps) + east(bits, steps)) / 2;
        return Math.clamp(middle, -LONGITUDE_MAX, LONGITUDE_MAX);
    }

    /// {@return the latitude in the middle of a box}
    public static double latitude(long bits, int steps) {
        double middle = (south(bits, steps) + north(bits, steps)) / 2;
        return Math.clamp(middle, -LATITUDE_MAX, LATITUDE_MAX);
    }

    static double west(long bits, int steps) {
        return edge(squeeze(bits >>> 1), steps, LONGITUDE_MAX);
    }

    static double east(long bits, int steps) {
        return edge(squeeze(bits >>> 1) + 1, steps, LONGITUDE_MAX);
    }

    static double south(long bits, int steps) {
        return edge(squeeze(bits), steps, LATITUDE_MAX);
    }

    static double north(long bits, int steps) {
        return edge(squeeze(bits) + 1, steps, LATITUDE_MAX);
    }

    private static double edge(long cell, int steps, double max) {
        // 2 to the power of -steps, because a division takes longer.
        double part = Double.longBitsToDouble((long) (Double.MAX_EXPONENT - steps) << 52);
        return -max + (cell * part) * (max - -max);
    }

    /// {@return the neighbour of a box: to the east for 1, to the west for -1, the box itself for 0}
    static long moveEast(long bits, int steps, int by) {
        if (by == 0) {
            return bits;
        }
        long others = EVEN_BITS >>> (64 - steps * 2);
        long moved = bits & ODD_BITS;
        moved = by > 0 ? moved + (others + 1) : (moved | others) - (others + 1);
        return (moved & (ODD_BITS >>> (64 - steps * 2))) | (bits & EVEN_BITS);
    }

    /// {@return the neighbour of a box: to the north for 1, to the south for -1, the box itself for 0}
    static long moveNorth(long bits, int steps, int by) {
        if (by == 0) {
            return bits;
        }
        long others = ODD_BITS >>> (64 - steps * 2);
        long moved = bits & EVEN_BITS;
        moved = by > 0 ? moved + (others + 1) : (moved | others) - (others + 1);
        return (moved & (EVEN_BITS >>> (64 - steps * 2))) | (bits & ODD_BITS);
    }

    /// {@return metres between two positions, on a sphere}
    public static double distance(
            double longitude, double latitude, double otherLongitude, double otherLatitude) {
        double v = Trigonometry.sin((radians(otherLongitude) - radians(longitude)) / 2);
        if (v == 0) {
            return latitudeDistance(latitude, otherLatitude);
        }
        double from = radians(latitude);
        double to = radians(otherLatitude);
        double u = Trigonometry.sin((to - from) / 2);
        double a = u * u + Trigonometry.cos(from) * Trigonometry.cos(to) * v * v;
        return 2.0 * EARTH_RADIUS_METERS * Trigonometry.asin(Math.sqrt(a));
    }

    /// {@return whether [#distance] is at most `meters`} It is calculated only if that is close.
    static boolean isWithin(
            double longitude,
            double latitude,
            double otherLongitude,
            double otherLatitude,
            double meters) {
        return !isSurelyFarther(longitude, latitude, otherLongitude, otherLatitude, meters)
                && (isSurelyNearer(longitude, latitude, otherLongitude, otherLatitude, meters)
                        || !(distance(longitude, latitude, otherLongitude, otherLatitude)
                                > meters));
    }

    /// The opposite of [#isSurelyFarther], with upper bounds.
    private static boolean isSurelyNearer(
            double longitude,
            double latitude,
            double otherLongitude,
            double otherLatitude,
            double meters) {
        double u = (radians(otherLatitude) - radians(latitude)) / 2;
        double v = (radians(otherLongitude) - radians(longitude)) / 2;
        double sineMin = sinMin(meters * (1 / (2 * EARTH_RADIUS_METERS * ROUNDING_MARGIN)));
        return (u * u + v * cosMax(latitude) * (v * cosMax(otherLatitude))) * ROUNDING_MARGIN
                < sineMin * sineMin;
    }

    private static double cosMax(double degrees) {
        double square = radians(degrees) * radians(degrees);
        return 1 + square * (-1.0 / 2 + square * (1.0 / 24));
    }

    /// A quick test that spares most positions outside an area the work of [#distance]. It uses lower bounds of the sines and the
    /// cosines, and that an angle is at least its sine.
    ///
    /// @return true only if the distance is more than `meters`
    static boolean isSurelyFarther(
            double longitude,
            double latitude,
            double otherLongitude,
            double otherLatitude,
            double meters) {
        double u = sinMin(Math.abs(radians(otherLatitude) - radians(latitude)) / 2);
        double v = sinMin(Math.abs(radians(otherLongitude) - radians(longitude)) / 2);
        double across = v * cosMin(latitude) * (v * cosMin(otherLatitude));
        double sineMax = meters * (ROUNDING_MARGIN / (2 * EARTH_RADIUS_METERS));
        return u * u + across > sineMax * sineMax;
    }

    private static double sinMin(double angle) {
        return Math.max(0, angle * (1 - angle * angle * (1.0 / 6)));
    }

    private static double cosMin(double degrees) {
        double square = radians(degrees) * radians(degrees);
        return Math.max(0, 1 + square * (-1.0 / 2 + square * (1.0 / 24 - square * (1.0 / 720))));
    }

    /// {@return metres between two latitudes}
    public static double latitudeDistance(double latitude, double other) {
        return EARTH_RADIUS_METERS * Math.abs(radians(other) - radians(latitude));
    }

    /// {@return how many halvings make boxes of which nine cover everything within the radius}
    static int stepsFor(double radiusMeters, double latitude) {
        if (radiusMeters == 0) {
            return STEPS;
        }
        int steps = 1;
        for (double range = radiusMeters; range < MERCATOR_MAX; range *= 2) {
            steps++;
        }
        steps -= 2;
        // Boxes are narrower towards the poles.
        if (Math.abs(latitude) > 66) {
            steps--;
            if (Math.abs(latitude) > 80) {
                steps--;
            }
        }
        return Math.clamp(steps, 1, STEPS);
    }

    /// {@return a distance in degrees of latitude, or in degrees of longitude at the equator}
    static double degrees(double meters) {
        return meters / EARTH_RADIUS_METERS / RADIANS;
    }

    /// {@return a distance in degrees of longitude at this latitude}
    static double degreesEast(double meters, double latitude) {
        return meters / EARTH_RADIUS_METERS / Math.cos(radians(latitude)) / RADIANS;
    }

    private static double radians(double degrees) {
        return degrees * RADIANS;
    }

    /// Moves each of the lower 32 bits to twice its position.
    private static long spread(long number) {
        long x = number;
        x = (x | x << 16) & 0x0000_FFFF_0000_FFFFL;
        x = (x | x << 8) & 0x00FF_00FF_00FF_00FFL;
        x = (x | x << 4) & 0x0F0F_0F0F_0F0F_0F0FL;
        x = (x | x << 2) & 0x3333_3333_3333_3333L;
        return (x | x << 1) & EVEN_BITS;
    }

    private static long squeeze(long number) {
        long x = number & EVEN_BITS;
        x = (x | x >>> 1) & 0x3333_3333_3333_3333L;
        x = (x | x >>> 2) & 0x0F0F_0F0F_0F0F_0F0FL;
        x = (x | x >>> 4) & 0x00FF_00FF_00FF_00FFL;
        x = (x | x >>> 8) & 0x0000_FFFF_0000_FFFFL;
        return (x | x >>> 16) & 0xFFFF_FFFFL;
    }
}
