// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.source;

import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.ServerInfo;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.formats.rdb.ValueCommands;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// A connection that reads keys without touching them, and keeps its [ReadBudgetRules] up to date. INFO travels in front of the caller's
/// pipelines, so it costs no round trip. The caller sizes its pipelines by [#rules], and reads all replies of one before it begins the next.
///
/// Thread: one at a time.
public final class BudgetedLink {
    private static final Duration OBSERVE_PERIOD = Duration.ofMillis(200);
    private static final List<String> SECTIONS = List.of("memory", "stats", "commandstats");

    /// The server works on the beginning of a pipeline while the rest is encoded.
    private static final int FLUSH_COMMANDS = 256;

    private final Link link;
    private final ReadBudget budget;
    private final ReadBudgetRules rules = new ReadBudgetRules();
    private final BusyTime busyTime = new BusyTime();
    private Duration busy = Duration.ZERO;
    private Duration rest = Duration.ZERO;
    private long observedNs = System.nanoTime();
    private long beganNs;
    private boolean observing;
    private int unanswered;

    BudgetedLink(Link link, ReadBudget budget) throws IOException {
        this.link = link;
        this.budget = budget;
        boolean touches = link.attempt("CLIENT", "NO-TOUCH", "ON") instanceof Link.Refusal;
        if (ReadBudgetRules.evictsByUse(observe()) && touches) {
            budget.warn(
                    "a server refuses CLIENT NO-TOUCH, so its LRU or LFU eviction counts each key that is read as used;"
                            + " from Redis 7.2 on, give the user the right +client|no-touch");
        }
    }

    /// {@return the plain connection, for errors and for commands that read no keys}
    public Link link() {
        return link;
    }

    public ReadBudgetRules rules() {
        return rules;
    }

    ReadBudget budget() {
        return budget;
    }

    /// {@return whether a value of this size may be read whole}
    public boolean allowsWhole(long bytes) {
        return budget.allowsAnyValue() || rules.allowsWhole(bytes);
    }

    /// Same, for a value that is read next. It warns if the server may notice that.
    public boolean admitWhole(long bytes) {
        boolean allowed = allowsWhole(bytes);
        if (allowed && !rules.hasRoomFor(bytes)) {
            budget.warn(
                    link.address()
                            + " has no room for its larger values below its maxmemory, so reading one can make it evict keys or"
                            + " refuse writes; to avoid that, raise its maxmemory");
        }
        return allowed;
    }

    /// Warns if the server has no room for the announcements that a stalled follower leaves unread.
    public void checkRoomForTracking() {
        if (rules.freeBytes() < ReadBudgetRules.SUBSCRIBER_BYTES_MAX) {
            budget.warn(
                    link.address()
                            + " has less than "
                            + (ReadBudgetRules.SUBSCRIBER_BYTES_MAX >> 20)
                            + " MiB free below its maxmemory. If an import with --follow is suspended or cut off, the server keeps"
                            + " that much for it by default, and then evicts keys or refuses writes; do not suspend the import,"
                            + " and raise maxmemory or lower client-output-buffer-limit pubsub");
        }
    }

    /// Gives a warning, unless the command has given it before.
    public void warn(String text) {
        budget.warn(text);
    }

    /// Brings the rules up to date at once, between two pipelines. {@return the server's memory and statistics}
    public ServerInfo observe() throws IOException {
        askForInfo();
        link.flush();
        return readInfo();
    }

    /// Adds a command to the pipeline. The first one waits if the server has been too busy.
    public void send(Object... words) throws IOException {
        send(ValueCommands.words(words));
    }

    /// Same, and faster, for the commands that each key needs.
    public void send(List<byte[]> command) throws IOException {
        if (unanswered == 0) {
            beginPipeline();
        }
        busyTime.sent(command.getFirst());
        link.send(command);
        if (++unanswered % FLUSH_COMMANDS == 0) {
            link.flush();
        }
    }

    private void beginPipeline() throws IOException {
        if (rest.isPositive()) {
            Parallel.pause(rest);
            // The rest has paid for earlier work, so it earns no credit.
            observedNs += rest.toNanos();
            rest = Duration.ZERO;
        }
        beganNs = System.nanoTime();
        if (beganNs - observedNs >= OBSERVE_PERIOD.toNanos()) {
            askForInfo();
        }
    }

    public void flush() throws IOException {
        link.flush();
    }

    public Object reply() throws IOException {
        if (observing) {
            readInfo();
        }
        Object reply = link.reply();
        if (--unanswered == 0) {
            busyTime.waited(System.nanoTime() - beganNs);
        }
        return reply;
    }

    /// {@return the reply to one command, which may be a refusal}
    public Object attempt(Object... words) throws IOException {
        send(words);
        flush();
        return reply();
    }

    /// {@return how long the server has worked for this connection since the last call}
    public Duration takeBusyTime() throws IOException {
        if (busyTime.hasUnmeasured()) {
            observe();
        }
        Duration taken = busy;
        busy = Duration.ZERO;
        return taken;
    }

    private void askForInfo() throws IOException {
        for (String section : SECTIONS) {
            link.send(ValueCommands.words("INFO", section));
        }
        observing = true;
    }

    private ServerInfo readInfo() throws IOException {
        observing = false;
        var info = new ServerInfo(Info.parse(section() + "\r\n" + section()));
        Duration worked = busyTime.measure(section());
        Duration elapsed = Duration.ofNanos(System.nanoTime() - observedNs);
        observedNs += elapsed.toNanos();
        busy = busy.plus(worked);
        rest = ReadBudgetRules.restAfterReading(worked, elapsed);
        if (rules.observe(info, elapsed)) {
            budget.warn(
                    link.address()
                            + " is evicting keys. Replies count towards its maxmemory, so it is now read more slowly, "
                            + (rules.pipelineBytes() >> 10)
                            + " KiB at a time. Unless it is a cache that is full anyway, raise its maxmemory");
        }
        return info;
    }

    /// A service may refuse a section. Any other reason for a refusal meets the caller's commands too.
    private String section() throws IOException {
        return link.reply() instanceof String text ? text : "";
    }
}
