// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.sortedset;

import dev.dunlin.base.Invariant;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.value.geo.GeoArea;
import dev.dunlin.store.value.geo.GeoPolygon;
import dev.dunlin.store.value.geo.GeoShape;
import dev.dunlin.store.value.geo.Geohash;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/// The parsed arguments of GEOSEARCH, GEORADIUS or one of their variants.
final class GeoSearchRequest {
    /// Stands for results that are not stored.
    static final int NO_KEY = -1;

    private static final RespError NO_RADIUS = RespError.of("ERR need numeric radius");
    private static final RespError NO_WIDTH = RespError.of("ERR need numeric width");
    private static final RespError NO_HEIGHT = RespError.of("ERR need numeric height");
    private static final RespError NEGATIVE_RADIUS = RespError.of("ERR radius cannot be negative");
    private static final RespError NEGATIVE_BOX =
            RespError.of("ERR height or width cannot be negative");
    private static final RespError NO_COUNT = RespError.of("ERR COUNT must be > 0");
    private static final RespError ANY_WITHOUT_COUNT =
            RespError.of("ERR the ANY argument requires COUNT argument");

    private static final RespError BAD_VERTICES = RespError.of("ERR invalid number of vertices");
    private static final RespError FEW_VERTICES =
            RespError.of("ERR GEOSEARCH BYPOLYGON must have at least 3 vertices");

    /// Which command it is, because each takes different arguments.
    enum Form {
        SEARCH,
        SEARCH_STORE,
        RADIUS,
        RADIUS_RO,
        RADIUS_BY_MEMBER,
        RADIUS_BY_MEMBER_RO;

        boolean isSearch() {
            return this == SEARCH || this == SEARCH_STORE;
        }

        boolean takesStore() {
            return this == RADIUS || this == RADIUS_BY_MEMBER;
        }
    }

    /// The order of results.
    enum Sort {
        NONE,
        ASCENDING,
        DESCENDING
    }

    private final Args args;
    private final Form form;
    private final IntToLongFunction memberHash;

    private double longitude;
    private double latitude;
    private boolean circle = true;
    private double width;
    private double height;
    private double unit = 1;
    private boolean fromMember;
    private boolean fromPlace;
    private boolean byRadius;
    private boolean byBox;
    private @Nullable GeoPolygon polygon;

    private boolean withDistance;
    private boolean withHash;
    private boolean withPlace;
    private boolean any;
    private long count;
    private Sort sort = Sort.NONE;
    private int storeKey = NO_KEY;
    private boolean storesDistance;

    /// @param memberHash returns the geohash of the member in an argument
    /// @param there whether the set exists; if not, GEORADIUSBYMEMBER only checks its options
    GeoSearchRequest(Args args, Form form, IntToLongFunction memberHash, boolean there) {
        this.args = args;
        this.form = form;
        this.memberHash = memberHash;
        int options;
        switch (form) {
            case RADIUS, RADIUS_RO -> {
                readPlace(2);
                readRadius(4);
                options = 6;
            }
            case RADIUS_BY_MEMBER, RADIUS_BY_MEMBER_RO -> {
                if (there) {
                    readMember(2);
                    readRadius(3);
                }
                options = 5;
            }
            case SEARCH_STORE -> {
                storeKey = 1;
                options = 3;
            }
            case SEARCH -> options = 2;
            default -> throw Invariant.broken("form " + form);
        }
        int at = options;
        while (at < args.count()) {
            at += readOption(at);
        }
        check();
        if (count != 0 && sort == Sort.NONE && !any) {
            sort = Sort.ASCENDING;
        }
    }

    GeoArea area() {
        return polygon != null
                ? polygon
                : new GeoShape(longitude, latitude, circle, width * unit, height * unit);
    }

    /// {@return the length in metres of the unit for distances in the reply}
    double unit() {
        return unit;
    }

    boolean withDistance() {
        return withDistance;
    }

    boolean withHash() {
        return withHash;
    }

    boolean withPlace() {
        return withPlace;
    }

    /// {@return whether any [#count] places will do, instead of the nearest ones}
    boolean any() {
        return any;
    }

    /// {@return the most places to return, 0 for all}
    long count() {
        return count;
    }

    Sort sort() {
        return sort;
    }

    /// {@return index of the argument with the key to store results under, or [#NO_KEY]}
    int storeKey() {
        return storeKey;
    }

    /// {@return whether distances are stored as scores}
    boolean storesDistance() {
        return storesDistance;
    }

    /// {@return how many arguments the option at `at` takes, including its name}
    private int readOption(int at) {
        int behind = args.count() - at - 1;
        if (args.is(at, "withdist")) {
            withDistance = true;
        } else if (args.is(at, "withhash")) {
            withHash = true;
        } else if (args.is(at, "withcoord")) {
            withPlace = true;
        } else if (args.is(at, "any")) {
            any = true;
        } else if (args.is(at, "asc")) {
            sort = Sort.ASCENDING;
        } else if (args.is(at, "desc")) {
            sort = Sort.DESCENDING;
        } else if (args.is(at, "count") && behind >= 1) {
            count = args.longAt(at + 1);
            if (count <= 0) {
                throw new CommandException(NO_COUNT);
            }
            return 2;
        } else if (form.takesStore()
                && behind >= 1
                && (args.is(at, "store") || args.is(at, "storedist"))) {
            storeKey = at + 1;
            storesDistance = args.is(at, "storedist");
            return 2;
        } else if (form == Form.SEARCH_STORE && args.is(at, "storedist")) {
            storesDistance = true;
        } else if (form.isSearch()) {
            return readShape(at, behind);
        } else {
            throw new CommandException(RespError.SYNTAX);
        }
        return 1;
    }

    private int readShape(int at, int behind) {
        if (args.is(at, "bypolygon")
                && behind >= 2
                && !(fromMember || fromPlace || byRadius || byBox)) {
            return readPolygon(at + 1);
        }
        if (polygon != null) {
            throw new CommandException(RespError.SYNTAX);
        }

        if (args.is(at, "frommember") && behind >= 1 && !fromPlace) {
            readMember(at + 1);
            fromMember = true;
            return 2;
        }
        if (args.is(at, "fromlonlat") && behind >= 2 && !fromMember) {
            readPlace(at + 1);
            fromPlace = true;
            return 3;
        }
        if (args.is(at, "byradius") && behind >= 2 && !byBox) {
            readRadius(at + 1);
            byRadius = true;
            return 3;
        }
        if (args.is(at, "bybox") && behind >= 3 && !byRadius) {
            readBox(at + 1);
            byBox = true;
            return 4;
        }
        throw new CommandException(RespError.SYNTAX);
    }

    private int readPolygon(int argument) {
        long vertices = args.longAt(argument, BAD_VERTICES);
        CommandException.check(vertices == (int) vertices, BAD_VERTICES);
        if (vertices < 3 || vertices > (args.count() - argument - 1) / 2) {
            throw new CommandException(FEW_VERTICES);
        }
        HeapRoom.require(2 * Double.BYTES * vertices);
        var longitudes = new double[(int) vertices];
        var latitudes = new double[(int) vertices];
        for (int i = 0; i < vertices; i++) {
            readPlace(argument + 1 + 2 * i);
            longitudes[i] = longitude;
            latitudes[i] = latitude;
        }
        polygon = new GeoPolygon(longitudes, latitudes);
        return 2 + 2 * longitudes.length;
    }

    private void readPlace(int argument) {
        longitude = GeoCommands.longitudeAt(args, argument);
        latitude = GeoCommands.latitudeAt(args, argument + 1);
    }

    private void readMember(int argument) {
        long bits = memberHash.applyAsLong(argument);
        longitude = Geohash.longitude(bits, Geohash.STEPS);
        latitude = Geohash.latitude(bits, Geohash.STEPS);
    }

    private void readRadius(int argument) {
        double radius = GeoCommands.number(args, argument, NO_RADIUS);
        if (radius < 0) {
            throw new CommandException(NEGATIVE_RADIUS);
        }
        unit = GeoCommands.unitAt(args, argument + 1);
        circle = true;
        width = radius;
        height = radius;
    }

    private void readBox(int argument) {
        double newWidth = GeoCommands.number(args, argument, NO_WIDTH);
        double newHeight = GeoCommands.number(args, argument + 1, NO_HEIGHT);
        if (newHeight < 0 || newWidth < 0) {
            throw new CommandException(NEGATIVE_BOX);
        }
        unit = GeoCommands.unitAt(args, argument + 2);
        circle = false;
        width = newWidth;
        height = newHeight;
    }

    private void check() {
        if (storeKey != NO_KEY && (withDistance || withHash || withPlace)) {
            throw new CommandException(
                    RespError.of(
                            (form == Form.SEARCH_STORE
                                            ? "ERR GEOSEARCHSTORE"
                                            : "ERR STORE option in GEORADIUS")
                                    + " is not compatible with WITHDIST, WITHHASH and WITHCOORD"
                                    + " options"));
        }
        if (form.isSearch() && polygon == null && !fromMember && !fromPlace) {
            throw exactlyOne("FROMMEMBER or FROMLONLAT");
        }
        if (form.isSearch() && polygon == null && !byRadius && !byBox) {
            throw exactlyOne("BYRADIUS and BYBOX");
        }
        if (any && count == 0) {
            throw new CommandException(ANY_WITHOUT_COUNT);
        }
    }

    private CommandException exactlyOne(String choice) {
        return new CommandException(
                RespError.of(
                        "ERR exactly one of " + choice + " can be specified for " + args.text(0)));
    }
}
