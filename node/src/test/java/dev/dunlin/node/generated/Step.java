// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.generated;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// One step of a series. Any step is valid in any state, so that the [Shrinker] may remove any other.
sealed interface Step {

    /// How commands reach the node.
    enum Via {
        PLAIN,
        MULTI,
        SCRIPT,
        /// In a script, and only if the first key of the commands does not exist.
        IF_MISSING,
        /// From a client of its own, which stays blocked until a later command serves it.
        WAITING;

        /// {@return the requests that run the commands in this way}
        List<List<String>> requests(List<List<String>> commands) {
            return switch (this) {
                case PLAIN, WAITING -> commands;
                case MULTI ->
                        Stream.of(List.of(List.of("MULTI")), commands, List.of(List.of("EXEC")))
                                .flatMap(List::stream)
                                .toList();
                case SCRIPT -> List.of(Scripts.several(List.of(), commands));
                case IF_MISSING ->
                        List.of(
                                Scripts.several(
                                        commands.stream()
                                                .flatMap(List::stream)
                                                .filter(Keys::is)
                                                .limit(1)
                                                .toList(),
                                        commands));
            };
        }
    }

    /// Sends the commands, `times` times over.
    record Send(Via via, List<List<String>> commands, int times) implements Step {
        static Send of(List<String> command) {
            return new Send(Via.PLAIN, List.of(command), 1);
        }
    }

    /// Builds one of `TypeSample.ALL` with so many elements.
    record Sample(String key, int index, int elements, int padBytes) implements Step {}

    /// Builds one of `TypeSample.ALL` under a key that no command names.
    record Bystander(int index) implements Step {}

    /// SELECT or HELLO.
    record Session(String command, int number) implements Step {}

    record Configure(String directive, String value) implements Step {}

    /// @param expires whether active expiry runs then; otherwise commands meet the expired keys
    record PassTime(int ms, boolean expires) implements Step {}

    /// Lowers `maxmemory` by a part of the data, until the next step that sends no commands.
    record Evict(String policy, int percent) implements Step {}

    /// Begins or continues a pass that moves every block.
    record Defragment(int visits) implements Step {}

    /// Begins or continues a snapshot. At its end, it must have the data of its beginning.
    record Snapshot(int slices) implements Step {}

    /// Begins a slot migration, or finishes the one that is open. Outside a cluster it does nothing.
    enum Migrate implements Step {
        /// Atomically, and the next commands run while the keys are copied.
        ATOMIC,
        /// Atomically, and they run between the copy and the handover.
        ATOMIC_COPIED,
        KEY_BY_KEY
    }

    /// Starts work that the node does beside the following commands.
    enum Background implements Step {
        BGSAVE,
        BGREWRITEAOF,
        FULL_SYNC
    }

    /// Compares a copy with the primary. After the last two, the series continues on the loaded data.
    enum Compare implements Step {
        REPLICA,
        DUMP_AND_RESTORE,
        AOF_REPLAY,
        RELOAD
    }

    /// A check of a test's own. Nothing else changes the data meanwhile.
    record Check(Consumer<Shard> check) implements Step {}

    /// A bug that a test of the checks plants.
    record Plant(Consumer<Shard> bug) implements Step {}
}
