// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.session.Client;
import dev.dunlin.store.offheap.DebugAllocator;
import dev.dunlin.store.offheap.SlabAllocator;

/// Runs commands, and counts their work as the bytes of data that they read or copy. Unlike time, that is the same in every run.
final class CountedWork implements AutoCloseable {
    final DebugAllocator allocator = new DebugAllocator(SlabAllocator.create());
    final CommandHarness harness = new CommandHarness(allocator);
    final Client client = harness.client();

    /// Runs commands that are separated by semicolons, and must not fail.
    ///
    /// @return the last reply
    Reply call(String lines) {
        int end = lines.lastIndexOf("; ");
        if (end >= 0) {
            call(lines.substring(0, end));
        }
        String line = end < 0 ? lines : lines.substring(end + 2);
        harness.log.clear();
        Reply reply = harness.call(client, line.split(" ", -1));
        assertThat(reply.type()).as("%s: %s", line, reply).isNotEqualTo('-');
        return reply;
    }

    /// {@return the work of these commands}
    long of(String lines) {
        long before = allocator.checkedBytes();
        call(lines);
        return allocator.checkedBytes() - before;
    }

    @Override
    public void close() {
        harness.close();
    }
}
