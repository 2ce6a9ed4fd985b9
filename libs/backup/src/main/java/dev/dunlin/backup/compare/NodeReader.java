// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.compare;

import static dev.dunlin.backup.compare.Fingerprint.blob;

import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.ServerInfo;
import dev.dunlin.backup.source.BudgetedLink;
import dev.dunlin.backup.source.ReadBudgetRules;
import dev.dunlin.backup.source.ValueSizes;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads keys from one node, and never writes. Keys are strings of one char per byte.
///
/// Thread: one at a time.
final class NodeReader implements Closeable {
    static final long NO_TTL = -1;
    static final long NO_KEY = -2;

    /// What an element is assumed to take, on a server that refuses MEMORY USAGE.
    private static final int ELEMENT_BYTES = 1024;

    /// A part of a scan.
    record Page(String cursor, List<String> keys) {}

    /// A key on its way through the steps of [#read].
    private static final class Item {
        final byte[] key;
        String type = "";
        Reading.Expiry expiry = new Reading.Expiry(Reading.NEVER, true);
        long bytes = ValueSizes.UNKNOWN;
        @Nullable Reading result;

        Item(String key) {
            this.key = blob(key).array();
        }

        /// A module's value of unknown size is read alone.
        long replyBytes() {
            return bytes == ValueSizes.UNKNOWN ? Integer.MAX_VALUE : bytes;
        }

        boolean isLarge() {
            return bytes > PartReader.BYTES;
        }
    }

    private final BudgetedLink link;
    private final ValueSizes sizes;
    private final Replies replies;
    private final ReadRate rate;
    private final long wholeBytesMax;
    private final Consumer<String> warnings;
    private final Payloads payloads = new Payloads();
    private int database;
    private long clockOffsetMs;
    private boolean isDunlin;
    private boolean hasAbsoluteTtls = true;

    /// Takes over the connection.
    NodeReader(BudgetedLink link, ReadRate rate, long wholeBytesMax, Consumer<String> warnings) {
        this.link = link;
        this.sizes = new ValueSizes(link);
        this.replies = new Replies(link.link());
        this.rate = rate;
        this.wholeBytesMax = wholeBytesMax;
        this.warnings = warnings;
    }

    /// Call it first.
    ///
    /// @param asReplica whether the node may answer for its primary; else it redirects after a failover
    void prepare(boolean asReplica) throws IOException {
        long beforeMs = System.currentTimeMillis();
        ServerInfo info = link.link().info();
        long serverMs = NodePosition.of(info).timeMs();
        clockOffsetMs =
                serverMs == 0
                        ? 0
                        : DifferenceRules.clockOffsetMs(
                                beforeMs, serverMs, System.currentTimeMillis());
        isDunlin = !info.text("dunlin_version").isEmpty();
        if (asReplica && info.number("cluster_enabled") != 0) {
            replies.accepted("READONLY", link.attempt("READONLY"));
        }
    }

    String name() {
        return link.link().address().toString();
    }

    boolean isAlive() {
        return link.link().isAlive();
    }

    ReadBudgetRules budget() {
        return link.rules();
    }

    boolean isDunlin() {
        return isDunlin;
    }

    /// {@return how far its clock is ahead of that of this process}
    long clockOffsetMs() {
        return clockOffsetMs;
    }

    ServerInfo info() throws IOException {
        return link.link().info();
    }

    /// {@return whether the node has that database}
    private boolean select(int number) throws IOException {
        if (number != database) {
            Object reply = link.attempt("SELECT", number);
            if (Replies.begins(reply, "ERR")) {
                return false;
            }
            replies.accepted("SELECT", reply);
            database = number;
        }
        return true;
    }

    Page scan(int number, String cursor, int count) throws IOException {
        if (!select(number)) {
            return new Page("0", List.of());
        }
        Object reply = replies.accepted("SCAN", link.attempt("SCAN", cursor, "COUNT", count));
        rate.afterBytes(Replies.bytes(reply));
        List<?> page = replies.list(reply, 2);
        return new Page(
                page.getFirst().toString(),
                replies.list(page.get(1), 0).stream().map(Object::toString).toList());
    }

    /// {@return for each key, whether it exists} A key that is redirected does not.
    List<Boolean> exist(int number, List<String> keys) throws IOException {
        if (!select(number)) {
            return Collections.nCopies(keys.size(), false);
        }
        for (String key : keys) {
            link.send("TYPE", blob(key));
        }
        link.flush();
        List<Boolean> found = new ArrayList<>();
        while (found.size() < keys.size()) {
            Object type = link.reply();
            found.add(!Replies.isRedirect(type) && !replies.accepted("TYPE", type).equals("none"));
        }
        return found;
    }

    /// {@return a reading for each key}
    ///
    /// @param horizonMs see [Fingerprint]
    List<Reading> read(int number, List<String> keys, long horizonMs) throws IOException {
        if (!select(number)) {
            return Collections.nCopies(keys.size(), Reading.None.ABSENT);
        }
        List<Item> items = describe(keys);
        countSizes(items);
        estimateSizes(items);
        List<Item> whole = new ArrayList<>();
        for (Item item : items) {
            if (item.result != null) {
                continue;
            }
            if (item.type.equals(PartReader.T_DIGEST)
                    || (item.isLarge() && PartReader.LENGTH_COMMANDS.containsKey(item.type))) {
                item.result = inParts(item, horizonMs);
            } else if (item.bytes > wholeBytesMax) {
                item.result = unread(item, "it is larger than --whole-value-limit", horizonMs);
            } else if (!link.admitWhole(item.bytes)) {
                item.result = unread(item, "it is larger than the server's free memory", horizonMs);
            } else {
                whole.add(item);
            }
        }
        for (int from = 0; from < whole.size(); ) {
            List<Item> next =
                    link.rules().nextPipeline(whole.subList(from, whole.size()), Item::replyBytes);
            dump(next, horizonMs);
            from += next.size();
        }
        return items.stream().map(item -> Objects.requireNonNull(item.result)).toList();
    }

    /// Asks for type, TTL and size.
    private List<Item> describe(List<String> keys) throws IOException {
        List<Item> items = keys.stream().map(Item::new).toList();
        boolean absolute = hasAbsoluteTtls;
        boolean sized = sizes.areShown();
        String ttlCommand = absolute ? "PEXPIRETIME" : "PTTL";
        for (Item item : items) {
            link.send("TYPE", item.key);
            link.send(ttlCommand, item.key);
            if (sized) {
                sizes.sendEstimate(item.key);
            }
        }
        link.flush();
        for (Item item : items) {
            Object type = link.reply();
            Object ttl = link.reply();
            Object size = sized ? link.reply() : "";
            if (Replies.isRedirect(type) || Replies.isRedirect(ttl) || Replies.isRedirect(size)) {
                item.result = Reading.None.MOVED;
            } else if (absolute && Replies.isUnknownCommand(ttl)) {
                hasAbsoluteTtls = false;
            } else {
                item.type = replies.accepted("TYPE", type).toString();
                setTtl(item, replies.number(replies.accepted(ttlCommand, ttl)), absolute);
                item.bytes = Math.max(ValueSizes.UNKNOWN, sizes.of(size));
            }
        }
        if (absolute == hasAbsoluteTtls) {
            return items;
        }
        warnings.accept(
                "a server has no PEXPIRETIME, so TTLs may differ by "
                        + DifferenceRules.RELATIVE_TTL_TOLERANCE_MS
                        + " ms more");
        return describe(keys);
    }

    private void setTtl(Item item, long ttl, boolean absolute) {
        if (ttl == NO_KEY || item.type.equals("none")) {
            item.result = Reading.None.ABSENT;
        } else if (ttl != NO_TTL) {
            long sinceMs = absolute ? 0 : System.currentTimeMillis() + clockOffsetMs;
            item.expiry = new Reading.Expiry(sinceMs + ttl, absolute);
        }
    }

    private void countSizes(List<Item> items) throws IOException {
        List<Item> doubtful =
                items.stream()
                        .filter(item -> item.result == null && !item.type.equals("string"))
                        .filter(item -> ValueSizes.needsCount(item.bytes))
                        .toList();
        for (List<Item> group :
                ReadBudgetRules.groups(
                        doubtful, item -> item.bytes, ValueSizes.COUNTED_BYTES_MAX)) {
            for (Item item : group) {
                sizes.sendCount(item.key);
            }
            link.flush();
            for (Item item : group) {
                item.bytes = Math.max(item.bytes, sizes.of(link.reply()));
            }
        }
    }

    /// Estimates the sizes that the server does not show.
    private void estimateSizes(List<Item> items) throws IOException {
        List<Item> asked = new ArrayList<>();
        for (Item item : items) {
            String command = PartReader.LENGTH_COMMANDS.get(item.type);
            if (item.result == null && item.bytes == ValueSizes.UNKNOWN && command != null) {
                link.send(command, item.key);
                asked.add(item);
            }
        }
        link.flush();
        for (Item item : asked) {
            Object length = link.reply();
            if (Replies.isRedirect(length)) {
                item.result = Reading.None.MOVED;
            } else if (Replies.begins(length, "WRONGTYPE")) {
                item.result = Reading.None.CHANGED;
            } else {
                item.bytes =
                        replies.number(replies.accepted("the length of a " + item.type, length))
                                * (item.type.equals("string") ? 1 : ELEMENT_BYTES);
            }
        }
    }

    private void dump(List<Item> items, long horizonMs) throws IOException {
        for (Item item : items) {
            link.send("DUMP", item.key);
        }
        link.flush();
        long bytes = 0;
        for (Item item : items) {
            Object reply = link.reply();
            bytes += Replies.bytes(reply);
            if (Replies.isRedirect(reply)) {
                item.result = Reading.None.MOVED;
            } else if (reply.equals("")) {
                item.result = Reading.None.ABSENT;
            } else if (reply instanceof Link.Refusal refusal
                    && Replies.begins(reply, "ERR")
                    && !Replies.isUnknownCommand(reply)) {
                item.result = unread(item, "DUMP is refused: " + refusal.text(), horizonMs);
            } else {
                item.result =
                        payloads.of(blob(replies.accepted("DUMP", reply)).array(), horizonMs)
                                .finish(item.type, item.expiry, item.isLarge());
            }
        }
        rate.afterBytes(bytes);
    }

    private Reading inParts(Item item, long horizonMs) throws IOException {
        var fingerprint = new Fingerprint(horizonMs);
        try {
            new PartReader(link, rate, item.key, fingerprint).read(item.type);
            return fingerprint.finish(item.type, item.expiry, item.isLarge());
        } catch (PartReader.Abandoned e) {
            return e.reading;
        }
    }

    private static Reading unread(Item item, String reason, long horizonMs) {
        var nothing = new Fingerprint(horizonMs);
        nothing.doubt(reason);
        return nothing.finish(item.type, item.expiry, item.isLarge());
    }

    @Override
    public void close() {
        link.link().close();
        payloads.close();
    }
}
