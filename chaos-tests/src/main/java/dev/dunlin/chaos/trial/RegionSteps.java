// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

import com.fasterxml.jackson.databind.JsonNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.Shell;
import dev.dunlin.chaos.nemesis.NotHealedException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// The manual's procedures for two regions. A step keeps nothing in memory, so another run can take the next one.
///
/// Keys are written in named groups, and each has its own name as its value.
record RegionSteps(Region east, Region west, Consumer<String> story) {
    /// A step throws if its outcome is wrong.
    record Procedure(String name, String title, Consumer<RegionSteps> action) {}

    static final List<Procedure> ALL =
            List.of(
                    new Procedure(
                            "install", "install the east, then its standby", RegionSteps::install),
                    new Procedure(
                            "switchover", "switch to the west and back", RegionSteps::switchOver),
                    new Procedure(
                            "promote", "lose the east, and promote the west", RegionSteps::promote),
                    new Procedure(
                            "rebuild",
                            "install the east with its old values",
                            RegionSteps::rebuild),
                    new Procedure("rejoin", "make the east the standby", RegionSteps::rejoin),
                    new Procedure("return", "switch to the rebuilt east", RegionSteps::switchBack),
                    new Procedure("restore", "restore some keys to a time", RegionSteps::restore),
                    new Procedure(
                            "rehearse", "run the CronJob's rehearsal", RegionSteps::rehearse));

    private static final int GROUP_KEYS = 50;
    private static final Duration POLL = Duration.ofSeconds(1);

    private void install() {
        east.prepare();
        west.prepare();
        east.issueCredentials(west);
        west.issueCredentials(east);
        east.install("--wait");
        awaitRefusal(east);
        require("the activation", succeeded(east.standby("activate --yes")));
        awaitActive(east);
        require("metrics are not served to the outside", east.status("/metrics") == 404);
        write(east, "first");
        west.install();
        awaitRefusal(west);
        awaitKeys(west, "first");
        require(
                "two followers have two machines",
                west.pods("standby").stream()
                                .map(pod -> pod.at("/spec/nodeName"))
                                .distinct()
                                .count()
                        == 2);
    }

    private void switchOver() {
        switchTo(west, east, "second");
        switchTo(east, west, "third");
    }

    private void switchTo(Region to, Region from, String group) {
        // The command refuses while the lag is high, as it is at times on a busy machine.
        await("the switchover to " + to.name(), () -> succeeded(to.standby("switchover --yes")));
        awaitRefusal(from);
        awaitActive(to);
        write(to, group);
        awaitKeys(from, group);
    }

    private void promote() {
        east.destroy();
        require("the promotion", succeeded(west.standby("promote --accept-data-loss")));
        awaitActive(west);
        write(west, "alone");
    }

    private void rebuild() {
        east.issueCredentials(west);
        east.install();
        awaitRefusal(east);
        await("check names the fence", () -> east.findings().contains("CLUSTER_FENCED"));
        require(
                "only the west is active",
                west.status("/active") == 200 && east.status("/active") == 503);
    }

    private void rejoin() {
        east.set("standby.rejoin=true,archive.directory=archive-2");
        story.accept(east.log("rejoin"));
        east.set("standby.rejoin=false");
        List.of("first", "second", "third", "alone").forEach(group -> awaitKeys(east, group));
        awaitRefusal(east);
    }

    /// The west's followers need the east's new password and CA for this.
    private void switchBack() {
        switchTo(east, west, "rebuilt");
        for (JsonNode pod : west.pods("standby")) {
            await("a follower is ready", () -> !west.page(pod, "/ready").isEmpty());
            require("it has metrics", west.page(pod, "/metrics").contains("dunlin_follower_"));
            require(
                    "it has never restarted",
                    pod.at("/status/containerStatuses/0/restartCount").asInt(-1) == 0);
        }
    }

    private void restore() {
        write(east, "order");
        write(east, "cart");
        // A restore may lack the writes of the last milliseconds before its time.
        awaitArchived();
        Instant before = awaitArchived();
        require("the mistake", each(east, "DEL", "order", "1") && each(east, "DEL", "cart", "1"));
        write(east, "later");
        awaitArchived();
        east.set("restore.toTime=" + before + ",restore.args={--match=order:*,--merge,--yes}");
        story.accept(east.log("restore"));
        east.set("restore.toTime=");
        for (Region region : List.of(east, west)) {
            awaitKeys(region, "order");
            awaitKeys(region, "later");
            require("other keys stay deleted", each(region, "EXISTS", "cart", "0"));
        }
    }

    private void rehearse() {
        east.set("archive.rehearsal.schedule=@yearly");
        east.namespace().kubectl("delete", "job", "now", "--ignore-not-found");
        east.namespace().kubectl("create", "job", "now", "--from=cronjob/cache-dunlin-rehearsal");
        await(
                "the rehearsal succeeds",
                () ->
                        east.namespace()
                                .kubectl("get", "job", "now", "-o=jsonpath={.status.succeeded}")
                                .equals("1"));
        story.accept(east.log("rehearsal"));
        await("check shows the result", () -> east.findings().contains("REHEARSAL_PASSED"));
    }

    /// {@return the time of the call, once the east's archive has it}
    private Instant awaitArchived() {
        Instant now = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        await("the archive has " + now, () -> isArchived(now));
        return now;
    }

    private boolean isArchived(Instant time) {
        long ageMs = Duration.between(time, Instant.now()).toMillis();
        String field = "archive_lag_ms:";
        return east.send(List.of("INFO cluster")).stream()
                .filter(line -> line.startsWith(field))
                .mapToLong(line -> Long.parseLong(line.substring(field.length())))
                .anyMatch(lagMs -> lagMs >= 0 && lagMs < ageMs);
    }

    private void awaitActive(Region region) {
        await(region.name() + " passes /active", () -> region.status("/active") == 200);
    }

    /// Waits until a region refuses writes. It must not pass `/active` meanwhile.
    private void awaitRefusal(Region region) {
        await(
                region.name() + " refuses writes, and fails /active",
                () -> {
                    int status = region.status("/active");
                    if (status == 200) {
                        throw new NotHealedException(
                                region.name() + " passes /active beside its partner");
                    }
                    return status == 503
                            && region.send(List.of("DEL absent")).toString().contains("READONLY");
                });
    }

    private static void write(Region region, String group) {
        List<String> replies =
                region.send(keys(group).stream().map(key -> "SET " + key + " " + key).toList());
        if (!replies.equals(Collections.nCopies(GROUP_KEYS, "OK"))) {
            throw new NotHealedException(
                    region.name() + " answers writes with " + replies.stream().distinct().toList());
        }
    }

    private void awaitKeys(Region region, String group) {
        await(
                region.name() + " has the keys " + group + ":*",
                () -> replies(region, "GET", group).equals(keys(group)));
    }

    /// {@return whether the command has this reply for each key of the group}
    private static boolean each(Region region, String command, String group, String reply) {
        return replies(region, command, group).equals(Collections.nCopies(GROUP_KEYS, reply));
    }

    private static List<String> replies(Region region, String command, String group) {
        return region.send(keys(group).stream().map(key -> command + " " + key).toList());
    }

    private static List<String> keys(String group) {
        return IntStream.range(0, GROUP_KEYS).mapToObj(number -> group + ":" + number).toList();
    }

    private boolean succeeded(Shell.Result result) {
        story.accept((result.error() + result.output()).strip());
        return result.succeeded();
    }

    private void await(String what, BooleanSupplier condition) {
        require(what, Cluster.await(east.settings().deadline(), POLL, condition));
    }

    private void require(String what, boolean holds) {
        if (!holds) {
            throw new NotHealedException("failed: " + what);
        }
        story.accept("ok: " + what);
    }
}
