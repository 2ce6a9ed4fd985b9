// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.Durability;
import dev.dunlin.chaos.cluster.DurabilityStatus;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.NodeLine;
import dev.dunlin.chaos.cluster.Shell;
import dev.dunlin.chaos.kubernetes.Namespace;
import dev.dunlin.chaos.lettuce.LettuceFiller;
import dev.dunlin.chaos.nemesis.NotHealedException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A release of the chart in its own namespace, and what steps can do to it.
///
/// Thread: one owner. Closing it undoes everything that it did, in reverse order.
final class Trial implements AutoCloseable {
    private static final String RELEASE = "cache";

    /// Where the chart puts the password that it makes.
    static final String CHARTS_SECRET = RELEASE + "-dunlin-auth";

    private static final int PORT = 6379;

    /// Stands for the value of the release until that is installed.
    private static final long DEFAULT_NODE_TIMEOUT_MS = 5000;

    /// Where clients outside start, with the chart's default ports.
    private static final int NODE_PORT = 31_009;

    private static final Duration POLL = Duration.ofSeconds(1);

    /// How long the cluster must look the same before it counts as settled.
    private static final Duration QUIET = Duration.ofSeconds(5);

    private final TrialSettings settings;
    private final Consumer<String> story;
    private final Namespace namespace;
    private final ClientPlace place;
    private final Clients clients;
    private final NodeView view;
    private final LoginFiles login;
    private final RedisCli cli;
    private final String host;
    private final int port;
    private final DesiredLayout usual;
    private final SplittableRandom random;
    private final Map<String, String> values = new LinkedHashMap<>();
    private final Deque<Runnable> repairs = new ArrayDeque<>();
    private DesiredLayout wish;
    private String chart;
    private String lastMissing = "";

    /// The chart's values below `cluster`, as installed.
    private JsonNode clusterValues = MissingNode.getInstance();

    /// Without a chosen mode, it depends on the chart that has formed the cluster.
    private boolean foundLossless;

    private @Nullable Secrets secrets;

    /// Creates the namespace and prepares the clients.
    ///
    /// @param story gets a line about everything that happens
    Trial(TrialSettings settings, Consumer<String> story) {
        this.settings = settings;
        this.story = story;
        random = new SplittableRandom(settings.seed());
        if (!settings.image().isEmpty()) {
            setImage(settings.image());
        }
        usual = settings.oneShard() ? new DesiredLayout(1, 2) : new DesiredLayout(3, 1);
        wish = usual;
        chart = settings.oldChart().isEmpty() ? settings.chart().toString() : settings.oldChart();
        if (settings.oneShard()) {
            values.putAll(Map.of("cluster.shards", "1", "cluster.replicas", "2"));
        }
        boolean outside = !settings.outside().isEmpty();
        if (outside) {
            values.put("external.enabled", "true");
        }
        host =
                outside
                        ? settings.outside()
                        : service(settings, settings.oneShard() ? "-nodes" : "");
        port = outside ? NODE_PORT : PORT;
        login = LoginFiles.create(settings.folder());
        cli = new RedisCli(settings.clientPrefix(), settings.namespace(), login);
        ClientPlace here = Clients.here(settings.clientPrefix(), settings.folder(), login.folder());
        boolean inPods = settings.clientPrefix().isEmpty() && !outside;
        if (!inPods) {
            here.open();
        }
        namespace = Namespace.create(settings.namespace(), RELEASE);
        place =
                inPods
                        ? new ClientPods(
                                namespace,
                                settings.clientImage(),
                                Clients.script(settings.folder()),
                                settings.folder())
                        : here;
        clients =
                new Clients(place, host, port, settings.clientTimeoutSeconds(), settings.folder());
        view =
                new NodeView(
                        namespace,
                        PORT,
                        settings.folder().resolve("port-forward.log"),
                        login,
                        settings.secure() ? cli : null);
    }

    private static String service(TrialSettings settings, String suffix) {
        return "%s-dunlin%s.%s.svc.cluster.local".formatted(RELEASE, suffix, settings.namespace());
    }

    /// {@return the address of a pod's node}
    String address(Release.Pod pod) {
        return "%s.%s.svc.cluster.local:%d".formatted(pod.name(), namespace.name(), PORT);
    }

    boolean hasPassword() {
        return login.password().isPresent();
    }

    /// {@return the size with which the cluster was installed}
    DesiredLayout usual() {
        return usual;
    }

    /// Waits until a client without cluster support writes keys of two slots through the Service of a one-shard cluster, and reads them
    /// through the Service for reads.
    private void awaitPrimaryPort() {
        awaitReply("", "OK", "MSET", "trial:a", "1", "trial:b", "2");
        tell("the Service leads to the primary");
        if (!hasOldChart()) {
            awaitReply("-replicas", "1\n2", "MGET", "trial:a", "trial:b");
            tell("the Service for reads has the keys");
        }
    }

    private void awaitReply(String suffix, String reply, String... command) {
        String service = service(settings, suffix);
        List<String> words = new ArrayList<>(settings.clientPrefix());
        words.addAll(List.of("timeout", "2", "redis-cli", "-h", service));
        words.addAll(List.of(command));
        Map<String, String> password =
                login.password().map(text -> Map.of("REDISCLI_AUTH", text)).orElse(Map.of());
        if (!Cluster.await(
                settings.deadline(),
                POLL,
                () ->
                        Shell.attempt(Namespace.SHORT, password, words)
                                .output()
                                .strip()
                                .equals(reply))) {
            throw new NotHealedException(service + " does not answer " + command[0]);
        }
    }

    TrialSettings settings() {
        return settings;
    }

    Namespace namespace() {
        return namespace;
    }

    Clients clients() {
        return clients;
    }

    RedisCli cli() {
        return cli;
    }

    Secrets secrets() {
        return Objects.requireNonNull(secrets, "only a secure installation has them");
    }

    SplittableRandom random() {
        return random;
    }

    /// {@return the bar for planned work}
    GapLimit planned() {
        return GapLimit.planned(settings.plannedGapMs());
    }

    /// {@return the bar for a node that disappears without warning}
    GapLimit sudden() {
        return GapLimit.sudden(clusterValues.path("nodeTimeoutMs").asLong(), isLossless());
    }

    /// {@return what the report says about the cluster}
    ClusterSettings clusterSettings() {
        long nodeTimeoutMs =
                Math.clamp(
                        clusterValues.path("nodeTimeoutMs").asLong(DEFAULT_NODE_TIMEOUT_MS),
                        200,
                        60_000);
        return new ClusterSettings(usual.shards(), usual.replicas(), nodeTimeoutMs, Map.of())
                .withDurability(isLossless() ? Durability.LOSSLESS : Durability.ASYNC);
    }

    boolean isLossless() {
        String chosen = clusterValues.path("durability").asText();
        return chosen.isEmpty() ? foundLossless : chosen.equals("lossless");
    }

    /// Writes a line about what happens. It has the time of day, so that it can be compared with the nodes' logs.
    void tell(String what) {
        story.accept(timed(what));
    }

    static String timed(String what) {
        return LocalTime.now(ZoneOffset.UTC).truncatedTo(ChronoUnit.MILLIS) + "  " + what;
    }

    void setImage(String image) {
        values.putAll(imageValues(image));
    }

    static Map<String, String> imageValues(String image) {
        int colon = image.lastIndexOf(':');
        if (colon < 0 || image.indexOf('/', colon) >= 0) {
            throw new HarnessException("an image needs a tag: " + image);
        }
        return Map.of(
                "image.repository",
                image.substring(0, colon),
                "image.tag",
                image.substring(colon + 1));
    }

    void install() {
        // The pods of clients would not be admitted.
        if (!(place instanceof ClientPods)) {
            namespace.kubectl(
                    "label",
                    "namespace",
                    namespace.name(),
                    "pod-security.kubernetes.io/enforce=restricted");
        }
        if (settings.secure()) {
            secrets = Secrets.create(namespace, login);
            values.putAll(Secrets.VALUES);
        }
        tell("helm install");
        namespace.helm("install", chart, options());
        clusterValues = namespace.values().path("cluster");
        String made =
                namespace.kubectl(
                        "get",
                        "secret",
                        CHARTS_SECRET,
                        "--ignore-not-found",
                        "-o",
                        "jsonpath={.data.password}");
        if (!made.isEmpty()) {
            login.write(
                    "password",
                    new String(Base64.getDecoder().decode(made), StandardCharsets.UTF_8));
        }
        if (place instanceof ClientPods) {
            place.open();
        }
        if (settings.oneShard()) {
            // redis-py forgets its seed. If it connects before the replicas have joined, it knows
            // only the primary.
            settle();
        }
        clients.all().forEach(ClientWorkload::startProgram);
    }

    /// Changes the size of the cluster and waits until it has settled.
    void resize(int shards, int replicas) {
        wish = new DesiredLayout(shards, replicas);
        values.put("cluster.shards", Integer.toString(shards));
        values.put("cluster.replicas", Integer.toString(replicas));
        upgrade("%d shards, %d replicas each".formatted(shards, replicas));
        settle();
    }

    /// Changes a value of the chart.
    void set(String value, String to) {
        values.put(value, to);
        upgrade(value + "=" + to);
    }

    void upgrade(String what) {
        tell("helm upgrade: " + what);
        namespace.helm("upgrade", chart, options());
    }

    boolean hasOldChart() {
        return chart.equals(settings.oldChart());
    }

    /// Changes to this checkout's chart, and to the new image.
    void upgradeRelease() {
        chart = settings.chart().toString();
        setImage(settings.newImage());
        upgrade("the new chart and " + settings.newImage());
    }

    /// Undoes [#upgradeRelease].
    void rollBack() {
        chart = settings.oldChart();
        setImage(settings.image());
        tell("helm rollback");
        Namespace.run("helm", "rollback", RELEASE, "--namespace", namespace.name());
    }

    private List<String> options() {
        List<String> options = new ArrayList<>(settings.helmOptions());
        String warmUpMs = System.getenv("DUNLIN_WARM_UP_MS");
        if (warmUpMs != null) {
            options.addFirst(
                    "--set-string=extraEnv[0].name=DUNLIN_WARM_UP_MS,extraEnv[0].value="
                            + warmUpMs);
        }
        values.forEach((name, value) -> options.add("--set=" + name + "=" + value));
        return options;
    }

    /// Waits until Kubernetes has all pods ready and up to date, all slots are served by the wanted nodes, and nothing changes.
    void settle() {
        long deadlineNs = System.nanoTime() + settings.deadline().toNanos();
        long sinceNs = System.nanoTime();
        List<NodeLine> before = List.of();
        while (true) {
            Release release = Release.in(namespace);
            String nodes = view.ask(release, "CLUSTER", "NODES").orElse("");
            List<String> missing = new ArrayList<>(release.missing(wish));
            if (nodes.isEmpty()) {
                missing.add("no node answers");
            } else {
                missing.addAll(wish.missing(nodes));
            }
            if (missing.isEmpty()) {
                foundLossless |=
                        DurabilityStatus.parse(
                                        view.ask(release, "CLUSTER", "DURABILITY", "STATUS")
                                                .orElse(""))
                                .isLossless();
            }
            if (missing.isEmpty() && isLossless()) {
                missing.addAll(notInSync(release));
            }
            tellMissing(missing);
            long nowNs = System.nanoTime();
            List<NodeLine> now = comparable(nodes);
            if (!missing.isEmpty() || !now.equals(before)) {
                sinceNs = nowNs;
                before = now;
            } else if (nowNs - sinceNs >= QUIET.toNanos()) {
                if (wish.shards() == 1) {
                    awaitPrimaryPort();
                }
                return;
            }
            if (nowNs > deadlineNs) {
                throw new NotHealedException(
                        "not settled after %d s: %s"
                                .formatted(
                                        settings.deadline().toSeconds(),
                                        missing.isEmpty()
                                                ? "the cluster keeps changing"
                                                : String.join("; ", missing)));
            }
            Cluster.pass(POLL);
        }
    }

    /// {@return the nodes that are not in the in-sync set of a running lossless shard, each with the reason}
    private List<String> notInSync(Release release) {
        List<String> missing = new ArrayList<>();
        for (Release.Pod pod : release.nodes()) {
            DurabilityStatus.parse(view.ask(pod, "CLUSTER", "DURABILITY", "STATUS").orElse(""))
                    .problem(List.of())
                    .ifPresent(problem -> missing.add(pod.name() + ": " + problem));
        }
        return missing;
    }

    /// Makes replies of different nodes comparable.
    private static List<NodeLine> comparable(String nodes) {
        return NodeLine.parse(nodes.replace("myself,", "")).stream()
                .sorted((one, other) -> one.id().compareTo(other.id()))
                .toList();
    }

    private void tellMissing(List<String> missing) {
        String text = missing.isEmpty() ? "all is in place" : String.join("; ", missing);
        if (!text.equals(lastMissing)) {
            lastMissing = text;
            tell("  " + text);
        }
    }

    /// {@return what Kubernetes still has to do, in words}
    String whatIsMissing() {
        return String.join("; ", Release.in(namespace).missing(wish));
    }

    /// Waits until all clients write again without failures.
    void awaitWriting() {
        List<ClientWorkload> silent = clients.awaitRound(settings.deadline());
        if (!silent.isEmpty()) {
            throw new NotHealedException(
                    silent.stream().map(ClientWorkload::name).toList() + " cannot write again");
        }
        tell("all clients write");
        if (wish.shards() == 1) {
            awaitPrimaryPort();
        }
    }

    /// {@return the reply of this pod's node; empty when it does not answer}
    Optional<String> ask(Release.Pod pod, String... command) {
        return view.ask(pod, command);
    }

    /// Fails the step when a node does not have a setting that was asked for.
    void requireSetting(String name, String value) {
        String reply = view.ask(Release.in(namespace), "CONFIG", "GET", name).orElse("no answer");
        if (!reply.contains(value)) {
            throw new NotHealedException(name + " should be " + value + " and is " + reply);
        }
    }

    /// Writes or checks the filler keys, which never change while clients write others.
    ///
    /// @param order `fill` or `check`
    /// @return how many keys could not be written, or do not have their value
    long filler(String order) {
        List<String> words = new ArrayList<>(place.java(LettuceFiller.class));
        words.addAll(
                List.of(host, Integer.toString(port), order, Integer.toString(settings.keys())));
        return Long.parseLong(Shell.run(settings.deadline(), Map.of(), words).strip());
    }

    /// {@return the pods that are primaries with slots now, in random order}
    List<Release.Pod> primaries() {
        Release release = Release.in(namespace);
        List<Release.Pod> primaries = new ArrayList<>();
        for (int attempt = 0; attempt < wish.nodes() && primaries.isEmpty(); attempt++) {
            Optional<String> nodes = view.ask(release, "CLUSTER", "NODES");
            NodeLine.parse(nodes.orElse("")).stream()
                    .filter(NodeLine::leads)
                    .map(node -> release.at(node.host()))
                    .flatMap(Optional::stream)
                    .forEach(primaries::add);
        }
        if (primaries.isEmpty()) {
            throw new HarnessException("no pod is a primary");
        }
        Collections.shuffle(primaries, Random.from(random));
        return primaries;
    }

    /// Waits until every node's pod is ready.
    ///
    /// @return how long that took, in milliseconds
    long awaitPodsBack() {
        long startNs = System.nanoTime();
        boolean back =
                Cluster.await(
                        settings.deadline(),
                        Clients.POLL,
                        () -> {
                            List<Release.Pod> pods = Release.in(namespace).nodes();
                            return pods.size() == wish.nodes()
                                    && pods.stream().allMatch(pod -> pod.ready() && !pod.leaving());
                        });
        if (!back) {
            throw new NotHealedException(
                    "pods are not back: " + Release.in(namespace).missing(wish));
        }
        return (System.nanoTime() - startNs) / 1_000_000;
    }

    /// Runs `fault` now, and `repair` when [#repair] is called or the trial ends.
    void inject(Runnable fault, Runnable repair) {
        repairs.push(repair);
        fault.run();
    }

    /// Undoes what [#inject] did.
    void repair() {
        while (!repairs.isEmpty()) {
            repairs.pop().run();
        }
    }

    /// Saves what helps to understand a failure.
    void saveEvidence(Path folder) {
        PodLogs.save(namespace, folder);
        Release release = Release.in(namespace);
        try {
            Files.writeString(
                    folder.resolve("nodes.txt"),
                    view.ask(release, "CLUSTER", "NODES").orElse("no node answers\n"));
        } catch (IOException e) {
            throw new HarnessException("cannot write to " + folder, e);
        }
    }

    /// Ends clients, brings machines back, and removes the namespace; also after an interrupt.
    @Override
    public void close() {
        boolean interrupted = Thread.interrupted();
        clients.close();
        view.close();
        try {
            repair();
        } finally {
            tell("removing namespace " + namespace.name());
            namespace.close();
            login.close();
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
