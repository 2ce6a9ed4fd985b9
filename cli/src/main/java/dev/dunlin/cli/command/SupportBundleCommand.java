// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.build.Build;
import dev.dunlin.base.file.AtomicFile;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.CommonOptions;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.output.Document;
import dev.dunlin.cli.output.OutputFormat;
import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.GetSupportBundleRequest;
import dev.dunlin.controlplane.v1.SupportBundlePart;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `clusterctl support-bundle`. The control plane decides what is safe to include (ADR 87).
@Command(
        name = "support-bundle",
        description = {
            "Write one file for a bug report, without secrets or data.",
            "The file is JSON. It has versions, topology, INFO, settings, findings, events and workflows."
                    + " It has no passwords, hashes, user names, key names, values, paths or error texts."
                    + " It does name the nodes' addresses, machines and zones. Nothing is sent anywhere."
        },
        footer = {
            "",
            "It works while nodes are down, and lists what it could not read. Prefer a",
            "running control plane to --seed, because only that has the cluster's events.",
            "",
            "Exit status: 1 if no node could be read; the file then has the rest.",
            "4 if FILE exists.",
            "",
            "It needs the same rights as check --production.",
            "",
            "Examples:",
            "  clusterctl support-bundle",
            "  clusterctl support-bundle incident.json --seed 10.0.0.5:6379,10.0.0.6:6379",
            "  clusterctl support-bundle - | gzip >incident.json.gz"
        })
final class SupportBundleCommand implements Callable<Integer> {
    private static final List<String> SECTIONS =
            List.of("versions", "missing", "findings", "nodes", "events", "workflows");

    private final Session session;

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description =
                    "A new file, or - for standard output. Default: dunlin-support-TIME.json.")
    @Nullable Path name;

    @Mixin CommonOptions common = new CommonOptions();

    SupportBundleCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        String time = Instant.now().truncatedTo(ChronoUnit.MILLIS).toString();
        Path file = Path.of("-").equals(name) ? null : newFile(time);
        ObjectNode sections = collect();
        Map<String, Object> bundle = Document.of("SupportBundle");
        bundle.put("metadata", Document.map("time", time));
        bundle.put("status", sections);
        if (file == null) {
            session.print(OutputFormat.JSON, "", bundle);
            if (session.terminal().out().checkError()) {
                throw unwritten("standard output");
            }
        } else {
            write(file, Document.render(OutputFormat.JSON, bundle), sections);
        }
        for (JsonNode missing : sections.path("missing")) {
            String causes =
                    missing.path("causes")
                            .valueStream()
                            .map(JsonNode::asText)
                            .collect(Collectors.joining(", "));
            session.note(
                    Words.printable(
                            "not in the bundle: "
                                    + missing.path("what").asText()
                                    + (causes.isEmpty() ? "" : " (" + causes + ")")));
        }
        if (answering(sections) == 0) {
            throw new CliException(
                    ExitCode.FAILED,
                    "no node could be read",
                    "the bundle has only versions, events and workflows",
                    Advice.of(clusterctl("check"), ", with the same options, names the cause"));
        }
        return ExitCode.OK.status();
    }

    private Path newFile(String time) {
        Path file =
                session.environment()
                        .workingDirectory()
                        .resolve(
                                name != null
                                        ? name
                                        : Path.of(
                                                "dunlin-support-"
                                                        + time.replaceAll("[-:]", "")
                                                        + ".json"));
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new CliException(
                    ExitCode.PRECONDITION,
                    file + " exists",
                    "nothing was written",
                    Advice.of(clusterctl("support-bundle FILE"), ", with a new file"));
        }
        if (!Files.isWritable(file.resolveSibling("."))) {
            throw unwritten(file + ": its directory is missing or not writable");
        }
        return file;
    }

    private ObjectNode collect() {
        var json = new ObjectMapper();
        ObjectNode sections = json.createObjectNode();
        SECTIONS.forEach(sections::putArray);
        sections.withArrayProperty("versions")
                .addObject()
                .put("program", "clusterctl")
                .put("version", Build.VERSION)
                .put("commit", Build.COMMIT)
                .put("java", Runtime.version().toString());
        try (Connection connection = session.connect(common)) {
            for (SupportBundlePart part : connection.call(SupportBundleCommand::parts)) {
                sections.withArrayProperty(part.getSection()).add(json.readTree(part.getJson()));
            }
            if (connection.isInProcess()) {
                sections.withArrayProperty("missing")
                        .addObject()
                        .put("what", "the events and workflows of a running control plane")
                        .putArray("causes")
                        .add("--seed");
            }
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("the control plane has sent invalid JSON", e);
        }
        return sections;
    }

    private static List<SupportBundlePart> parts(Connection connection) {
        var parts = new ArrayList<SupportBundlePart>();
        connection
                .longChecks()
                .getSupportBundle(GetSupportBundleRequest.getDefaultInstance())
                .forEachRemaining(parts::add);
        return parts;
    }

    private void write(Path file, String text, JsonNode sections) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        try {
            AtomicFile.replace(file, bytes);
        } catch (IOException e) {
            throw unwritten(file + ": " + e.getMessage());
        }
        Map<String, Object> result = Document.of("SupportBundleFile");
        result.put(
                "status",
                Document.map(
                        "file", file.toString(),
                        "bytes", bytes.length,
                        "missing", sections.path("missing")));
        session.print(
                common.output,
                "Wrote %s (%s): %s of %s, %s, %s, %s\n"
                        .formatted(
                                file,
                                Words.bytes(bytes.length),
                                answering(sections),
                                Words.count(sections.path("nodes").size(), "node"),
                                Words.count(sections.path("findings").size(), "finding"),
                                Words.count(sections.path("events").size(), "event"),
                                Words.count(sections.path("workflows").size(), "workflow")),
                result);
    }

    private static long answering(JsonNode sections) {
        return sections.path("nodes")
                .valueStream()
                .filter(node -> node.path("answers").asBoolean())
                .count();
    }

    private static CliException unwritten(String what) {
        return new CliException(
                ExitCode.FAILED,
                "cannot write " + what,
                "there is no bundle",
                Advice.of(
                        clusterctl("support-bundle FILE"),
                        ", in a directory that you can write to"));
    }
}
