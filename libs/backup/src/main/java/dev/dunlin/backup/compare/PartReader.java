// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.compare;

import static dev.dunlin.backup.compare.Fingerprint.blob;

import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.source.BudgetedLink;
import dev.dunlin.backup.source.PartSize;
import dev.dunlin.formats.memory.Blob;
import dev.dunlin.formats.sketch.SketchType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Reads one value with ordinary commands, a part at a time. [Payloads] must come to the same [Fingerprint].
///
/// It stops at the length that the value had at the start, so that a writer cannot keep it busy.
///
/// Thread: one at a time.
final class PartReader {
    /// The types that it reads, each with the command for its length.
    static final Map<String, String> LENGTH_COMMANDS =
            Map.of(
                    "string", "STRLEN",
                    "list", "LLEN",
                    "set", "SCARD",
                    "zset", "ZCARD",
                    "hash", "HLEN",
                    "stream", "XLEN",
                    "array", "ARCOUNT");

    /// DUMP would compress a t-digest, and so change its later estimates.
    static final String T_DIGEST = SketchType.T_DIGEST.typeName();

    /// A larger value is read in parts, and a string in parts of this size.
    static final int BYTES = 1 << 20;

    private static final long ARRAY_INDEX_MAX = -2;

    /// The value cannot be read to its end.
    static final class Abandoned extends Exception {
        final Reading.None reading;

        Abandoned(Reading.None reading) {
            super(null, null, false, false);
            this.reading = reading;
        }
    }

    private final BudgetedLink link;
    private final Replies replies;
    private final ReadRate rate;
    private final byte[] key;
    private final Fingerprint to;
    private final PartSize size;
    private boolean hasFieldTtls = true;

    PartReader(BudgetedLink link, ReadRate rate, byte[] key, Fingerprint to) {
        this.link = link;
        this.replies = new Replies(link.link());
        this.size = PartSize.ofValues(link.rules());
        this.rate = rate;
        this.key = key;
        this.to = to;
    }

    void read(String type) throws IOException, Abandoned {
        if (type.equals(T_DIGEST)) {
            tDigest();
            return;
        }
        long length = replies.number(call(LENGTH_COMMANDS.getOrDefault(type, ""), key));
        switch (type) {
            case "string" -> string(length);
            case "list" -> list(length);
            case "zset" -> sortedSet(length);
            case "set" -> scan("SSCAN", length);
            case "hash" -> scan("HSCAN", length);
            case "stream" -> stream();
            default -> array(length);
        }
    }

    private void string(long length) throws IOException, Abandoned {
        for (long at = 0; at == 0 || at < length; at += BYTES) {
            to.stringPiece(blob(call("GETRANGE", key, at, at + BYTES - 1)).array());
        }
    }

    private void list(long length) throws IOException, Abandoned {
        long at = 0;
        while (at < length) {
            long from = at;
            at += size.count();
            part("LRANGE", key, from, at - 1).forEach(element -> to.next(blob(element)));
        }
    }

    private void sortedSet(long length) throws IOException, Abandoned {
        long at = 0;
        while (at < length) {
            long from = at;
            at += size.count();
            List<?> pairs = part("ZRANGE", key, from, at - 1, "WITHSCORES");
            for (int i = 0; i + 1 < pairs.size(); i += 2) {
                to.scored(blob(pairs.get(i)), replies.real(pairs.get(i + 1)));
            }
        }
    }

    /// An element may come twice while the table shrinks. The next reading then differs, so that is no settled difference.
    private void scan(String command, long length) throws IOException, Abandoned {
        String cursor = "0";
        long words = 0;
        do {
            List<?> page = replies.list(part(command, key, cursor, "COUNT", size.count()), 2);
            cursor = page.getFirst().toString();
            List<?> items = replies.list(page.getLast(), 0);
            if (command.equals("HSCAN")) {
                fields(items);
            } else {
                items.forEach(member -> to.member(blob(member)));
            }
            words += items.size();
            if (words > 4 * length) {
                throw new Abandoned(Reading.None.CHANGED);
            }
        } while (!cursor.equals("0"));
    }

    private void fields(List<?> pairs) throws IOException, Abandoned {
        List<Blob> names = new ArrayList<>();
        for (int i = 0; i + 1 < pairs.size(); i += 2) {
            names.add(blob(pairs.get(i)));
        }
        List<?> times = List.of();
        if (hasFieldTtls && !names.isEmpty()) {
            Object reply = link.attempt("HPEXPIRETIME", key, "FIELDS", names.size(), names);
            hasFieldTtls = !Replies.isUnknownCommand(reply);
            times = hasFieldTtls ? replies.list(checked("HPEXPIRETIME", reply), 0) : times;
        }
        for (int i = 0; i < names.size(); i++) {
            long timeMs = i < times.size() ? replies.number(times.get(i)) : NodeReader.NO_TTL;
            if (timeMs != NodeReader.NO_KEY) {
                to.field(
                        names.get(i),
                        blob(pairs.get(2 * i + 1)),
                        timeMs == NodeReader.NO_TTL ? Reading.NEVER : timeMs);
            }
        }
    }

    private void array(long length) throws IOException, Abandoned {
        // It is nil when no index is left.
        Object next = call("ARNEXT", key);
        to.fact("next", next.equals("") ? Long.toUnsignedString(ARRAY_INDEX_MAX + 1) : next);
        long index = -1;
        for (long left = length; left > 0 && index != ARRAY_INDEX_MAX; ) {
            List<?> pairs =
                    part(
                            "ARSCAN",
                            key,
                            Long.toUnsignedString(index + 1),
                            Long.toUnsignedString(ARRAY_INDEX_MAX),
                            "LIMIT",
                            size.count());
            for (Object each : pairs) {
                List<?> pair = replies.list(each, 2);
                index = replies.unsigned(pair.getFirst());
                to.indexed(index, blob(pair.getLast()));
            }
            left = pairs.isEmpty() ? 0 : left - pairs.size();
        }
    }

    private void stream() throws IOException, Abandoned {
        String lastId = replies.field(call("XINFO", "STREAM", key), "last-generated-id").toString();
        to.fact("last", lastId);
        var ids = new IdRange(lastId);
        while (ids.hasMore()) {
            for (List<?> entry :
                    ids.rows(part("XRANGE", key, ids.next, lastId, "COUNT", size.count()), 2)) {
                to.entry(
                        entry.getFirst().toString(),
                        replies.list(entry.get(1), 0).stream().map(Fingerprint::blob).toList());
            }
        }
        for (Object group : replies.list(call("XINFO", "GROUPS", key), 0)) {
            Blob name = blob(replies.field(group, "name"));
            to.group(name, replies.field(group, "last-delivered-id").toString());
            for (Object consumer : replies.list(call("XINFO", "CONSUMERS", key, name), 0)) {
                to.consumer(name, blob(replies.field(consumer, "name")));
            }
            pending(name, replies.number(replies.field(group, "pending")));
        }
    }

    private void pending(Blob group, long count) throws IOException, Abandoned {
        var ids = new IdRange("");
        var rows = PartSize.ofNames(link.rules());
        for (long left = count; left > 0 && ids.hasMore(); ) {
            Object reply = call("XPENDING", key, group, ids.next, "+", rows.count());
            rows.adapt(rows.count(), Replies.bytes(reply));
            for (List<?> row : ids.rows(replies.list(reply, 0), 4)) {
                String id = row.getFirst().toString();
                to.pending(group, id, blob(row.get(1)));
                to.deliveries(group, id, replies.number(row.get(3)));
                left--;
            }
        }
    }

    /// Pages through ids. Servers before Redis 6.2 have no exclusive ranges.
    private final class IdRange {
        private final String lastId;
        private String next = "-";

        IdRange(String lastId) {
            this.lastId = lastId;
        }

        boolean hasMore() {
            return !next.isEmpty();
        }

        /// {@return the rows of a page, each of which begins with its id}
        List<List<?>> rows(List<?> page, int columns) throws IOException {
            List<List<?>> rows = new ArrayList<>();
            for (Object row : page) {
                rows.add(replies.list(row, columns));
            }
            String id = rows.isEmpty() ? lastId : rows.getLast().getFirst().toString();
            next = id.equals(lastId) ? "" : after(id);
            return rows;
        }

        private String after(String id) throws IOException {
            int dash = id.indexOf('-');
            long seq = replies.unsigned(id.substring(dash + 1)) + 1;
            long ms = replies.unsigned(id.substring(0, Math.max(0, dash))) + (seq == 0 ? 1 : 0);
            return ms == 0 && seq == 0
                    ? ""
                    : Long.toUnsignedString(ms) + "-" + Long.toUnsignedString(seq);
        }
    }

    /// The centroids depend on when each server has compressed the digest, so they are left out.
    private void tDigest() throws IOException, Abandoned {
        Object info = call("TDIGEST.INFO", key);
        to.fact("compression", replies.field(info, "Compression"));
        to.fact("observations", replies.field(info, "Observations"));
        to.fact("min", replies.real(call("TDIGEST.MIN", key)) + 0.0);
        to.fact("max", replies.real(call("TDIGEST.MAX", key)) + 0.0);
    }

    private List<?> part(Object... words) throws IOException, Abandoned {
        int asked = size.count();
        Object reply = call(words);
        size.adapt(asked, Replies.bytes(reply));
        return replies.list(reply, 0);
    }

    private Object call(Object... words) throws IOException, Abandoned {
        Parallel.giveWay();
        Object reply = checked(words[0].toString(), link.attempt(words));
        rate.afterBytes(Replies.bytes(reply));
        return reply;
    }

    private Object checked(String command, Object reply) throws IOException, Abandoned {
        if (Replies.isRedirect(reply)) {
            throw new Abandoned(Reading.None.MOVED);
        }
        for (String gone :
                List.of("WRONGTYPE", "NOGROUP", "ERR no such key", "ERR T-Digest: key does not")) {
            if (Replies.begins(reply, gone)) {
                throw new Abandoned(Reading.None.CHANGED);
            }
        }
        return replies.accepted(command, reply);
    }
}
