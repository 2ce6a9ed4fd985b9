// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.sortedset;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.sortedset.FoundPlaces.Place;
import dev.dunlin.node.command.support.WorkLimit;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.value.collection.SortedSetBuilder;
import dev.dunlin.store.value.collection.SortedSetValue;
import dev.dunlin.store.value.geo.GeoArea;
import dev.dunlin.store.value.geo.Geohash;
import java.util.List;

/// GEOSEARCH, GEORADIUS and their variants: places in a circle, a box or a polygon.
///
/// Thread: handlers run on the node's loop and never block.
final class GeoSearchCommands {
    private static final RespError UNKNOWN_MEMBER =
            RespError.of("ERR could not decode requested zset member");

    /// How many elements to visit before checking again whether enough places were found.
    private static final int CHUNK = 64;

    private GeoSearchCommands() {}

    static void geosearch(CommandContext ctx, Args args, ReplyWriter reply) {
        run(ctx, args, 1, GeoSearchRequest.Form.SEARCH, reply);
    }

    static void geosearchstore(CommandContext ctx, Args args, ReplyWriter reply) {
        run(ctx, args, 2, GeoSearchRequest.Form.SEARCH_STORE, reply);
    }

    static void georadius(CommandContext ctx, Args args, ReplyWriter reply) {
        run(ctx, args, 1, GeoSearchRequest.Form.RADIUS, reply);
    }

    static void georadiusRo(CommandContext ctx, Args args, ReplyWriter reply) {
        run(ctx, args, 1, GeoSearchRequest.Form.RADIUS_RO, reply);
    }

    static void georadiusbymember(CommandContext ctx, Args args, ReplyWriter reply) {
        run(ctx, args, 1, GeoSearchRequest.Form.RADIUS_BY_MEMBER, reply);
    }

    static void georadiusbymemberRo(CommandContext ctx, Args args, ReplyWriter reply) {
        run(ctx, args, 1, GeoSearchRequest.Form.RADIUS_BY_MEMBER_RO, reply);
    }

    private static void run(
            CommandContext ctx, Args args, int key, GeoSearchRequest.Form form, ReplyWriter reply) {
        SortedSetValue set = SortedSets.read(ctx, args, key);
        var request =
                new GeoSearchRequest(
                        args,
                        form,
                        member -> {
                            // Without a set the remaining options are still checked.
                            if (set == null) {
                                return 0;
                            }
                            if (!set.find(args.address(member), args.bytes(member))) {
                                throw new CommandException(UNKNOWN_MEMBER);
                            }
                            return (long) set.score();
                        },
                        set != null);
        List<Place> places = set == null ? List.of() : search(ctx, set, request);
        if (request.storeKey() == GeoSearchRequest.NO_KEY) {
            reply(reply, request, places);
        } else {
            var result = new SortedSetBuilder(ctx.keyspace());
            long scratch = 0;
            for (Place place : places) {
                scratch = Math.max(scratch, place.member().length);
            }
            int block = ctx.keyspace().allocator().allocate(Math.max(1, scratch));
            long address = ctx.keyspace().allocator().address(block);
            for (Place place : places) {
                Memory.copyIn(place.member(), 0, address, place.member().length);
                result.add(
                        address,
                        place.member().length,
                        request.storesDistance()
                                ? place.distance() / request.unit()
                                : place.score());
            }
            ctx.keyspace().allocator().free(block);
            reply.integer(SortedSets.store(ctx, args, request.storeKey(), result, places.size()));
        }
    }

    private static List<Place> search(
            CommandContext ctx, SortedSetValue set, GeoSearchRequest request) {
        GeoArea area = request.area();
        var found = new FoundPlaces(request, area);

        area.forEachRange((from, to) -> {
            int first = set.rankOfScore((double) from, false);
            int last = set.rankOfScore((double) to, false);
            if (area.stepsPerPlace() > 1) {
                WorkLimit.requireSteps(ctx, (double) (last - first) * area.stepsPerPlace());
            }
            for (int rank = first; rank < last && !found.areEnough(); rank += CHUNK) {
                set.forEach(
                        rank,
                        Math.min(CHUNK, last - rank),
                        false,
                        element -> {
                            if (!found.areEnough()) {
                                addIfInside(area, element, found);
                            }
                        });
            }
            return !found.areEnough();
        });
        return found.result();
    }

    private static void addIfInside(GeoArea area, SortedSetValue element, FoundPlaces found) {
        long bits = (long) element.score();
        double longitude = Geohash.longitude(bits, Geohash.STEPS);
        double latitude = Geohash.latitude(bits, Geohash.STEPS);
        if (area.contains(longitude, latitude)) {
            found.add(element, longitude, latitude);
        }
    }

    private static void reply(ReplyWriter reply, GeoSearchRequest request, List<Place> places) {
        int options =
                (request.withDistance() ? 1 : 0)
                        + (request.withHash() ? 1 : 0)
                        + (request.withPlace() ? 1 : 0);
        reply.array(places.size());
        for (Place place : places) {
            if (options > 0) {
                reply.array(options + 1L);
            }
            reply.bulk(place.member());
            if (request.withDistance()) {
                GeoCommands.replyDistance(reply, place.distance() / request.unit());
            }
            if (request.withHash()) {
                reply.integer((long) place.score());
            }
            if (request.withPlace()) {
                GeoCommands.replyPlace(reply, place.longitude(), place.latitude());
            }
        }
    }
}
