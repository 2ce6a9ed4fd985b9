// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.memory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// The memory control groups of the process, of version 1 or 2. The limits of all parents hold too. A container may see only its own
/// group, as the root of the hierarchy.
///
/// Thread: immutable.
final class ControlGroups {
    /// Version 1 shows a number near 2^63 for no limit.
    private static final long UNLIMITED_BYTES = 1L << 60;

    private record Group(Path directory, boolean unified) {
        /// Above `memory.high` the kernel stalls the process. ECS hides the parent that has the limit of a task.
        long limitBytes() throws IOException {
            return unified
                    ? Math.min(number("memory.max"), number("memory.high"))
                    : Math.min(
                            number("memory.limit_in_bytes"),
                            statistic("hierarchical_memory_limit").orElse(UNLIMITED_BYTES));
        }

        OptionalLong statistic(String name) throws IOException {
            return lines(directory.resolve("memory.stat")).stream()
                    .filter(line -> line.startsWith(name + " "))
                    .mapToLong(line -> parse(line.substring(name.length() + 1)))
                    .findFirst();
        }

        private long number(String file) throws IOException {
            List<String> lines = lines(directory.resolve(file));
            return lines.isEmpty() ? UNLIMITED_BYTES : parse(lines.getFirst());
        }
    }

    /// The lowest limit, and the group that sets it.
    static final class Limit {
        private final long bytes;
        private final @Nullable Group group;

        private Limit(long bytes, @Nullable Group group) {
            this.bytes = bytes;
            this.group = group;
        }

        /// {@return [ProcessLimit#UNKNOWN] if no group has a limit}
        long bytes() {
            return bytes;
        }

        /// {@return the socket buffers that count against it now} Only version 2 counts them.
        OptionalLong socketBytes() throws IOException {
            return group != null && group.unified()
                    ? group.statistic("sock")
                    : OptionalLong.empty();
        }
    }

    private final List<Group> groups = new ArrayList<>();

    /// @param root the directory that has `proc` and `sys`
    ControlGroups(Path root) throws IOException {
        for (String line : lines(root.resolve("proc/self/cgroup"))) {
            String[] fields = line.split(":", 3);
            if (fields.length < 3 || !(fields[1].isEmpty() || fields[1].contains("memory"))) {
                continue;
            }
            boolean unified = fields[1].isEmpty();
            Path top = root.resolve(unified ? "sys/fs/cgroup" : "sys/fs/cgroup/memory");
            for (Path group = Path.of(top + fields[2]);
                    group != null && group.startsWith(top);
                    group = group.getParent()) {
                groups.add(new Group(group, unified));
            }
        }
    }

    Limit readLimit() throws IOException {
        var lowest = new Limit(ProcessLimit.UNKNOWN, null);
        for (Group group : groups) {
            long bytes = group.limitBytes();
            if (bytes > 0 && bytes < (lowest.group == null ? UNLIMITED_BYTES : lowest.bytes)) {
                lowest = new Limit(bytes, group);
            }
        }
        return lowest;
    }

    private static long parse(String text) {
        return text.matches("\\d{1,18}") ? Long.parseLong(text) : UNLIMITED_BYTES;
    }

    private static List<String> lines(Path file) throws IOException {
        return Files.isReadable(file) ? Files.readAllLines(file) : List.of();
    }
}
