// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.events;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.dunlin.base.file.DataFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The latest events of a series, in memory and in two files with a line of JSON for each. When the newer file is full, it replaces the
/// older one.
///
/// A failure to write is logged and does not stop the control plane, because no decision depends on this history.
///
/// Thread: under the lock of [EventLog].
final class EventFiles {
    private static final Logger LOG = LoggerFactory.getLogger(EventLog.class);
    private static final ObjectMapper JSON =
            JsonMapper.builder().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

    private final Path newer;
    private final Path older;
    private final int eventsPerFile;
    private final List<Event> events = new ArrayList<>();
    private int inNewer;

    /// Whether the newer file may end in the middle of a line.
    private boolean unfinished;

    /// Reads the files of this name in `directory`, if there are any.
    EventFiles(Path directory, String name, int eventsPerFile) throws IOException {
        this.eventsPerFile = eventsPerFile;
        newer = directory.resolve(name + ".jsonl");
        older = directory.resolve(name + ".1.jsonl");
        int _ = load(older);
        inNewer = load(newer);
    }

    /// {@return how many events the file has}
    private int load(Path file) throws IOException {
        int before = events.size();
        String text = Files.exists(file) ? new String(Files.readAllBytes(file), UTF_8) : "";
        unfinished = !text.isEmpty() && !text.endsWith("\n");
        for (String line : text.lines().filter(each -> !each.isBlank()).toList()) {
            try {
                events.add(JSON.readValue(line, Event.class));
            } catch (JsonProcessingException e) {
                LOG.warn(
                        "damaged event skipped file={} reason=\"{}\"",
                        file,
                        e.getOriginalMessage());
            }
        }
        return events.size() - before;
    }

    void add(Event event) {
        try {
            if (inNewer >= eventsPerFile) {
                events.subList(0, events.size() - inNewer).clear();
                inNewer = 0;
                Files.move(newer, older, StandardCopyOption.ATOMIC_MOVE);
            }
            String line = (unfinished ? "\n" : "") + JSON.writeValueAsString(event) + "\n";
            unfinished = true;
            Files.write(DataFiles.prepare(newer), line.getBytes(UTF_8), StandardOpenOption.APPEND);
            unfinished = false;
        } catch (IOException e) {
            LOG.error("event not stored file={} reason=\"{}\"", newer, e.toString());
        }
        events.add(event);
        inNewer++;
    }

    Stream<Event> newestFirst() {
        return events.reversed().stream();
    }

    /// {@return the number of the latest event; 0 if there is none}
    long lastNumber() {
        return events.isEmpty() ? 0 : events.getLast().number();
    }
}
