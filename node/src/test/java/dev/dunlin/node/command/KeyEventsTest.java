// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.events.KeyEvents;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.command.table.CommandTable;
import dev.dunlin.node.server.Families;
import dev.dunlin.node.testkit.CheckedNodes;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@CheckedNodes
class KeyEventsTest {
    /// Their handlers name the event, because it depends on the arguments.
    private static final String NAMED_BY_HANDLER =
            "increx|b?[lr]m?pop|b?lmovem?|b?rpoplpush|smove|bzpopm..|b?zmpop|rename(nx)?|move|restore-asking|migrate"
                    + "|hp?expire(at)?|hgetex|hgetdel|xgroup\\|.*|xreadgroup|x(auto)?claim";

    /// They change no key, or Redis has no event for them either.
    private static final String SILENT =
            "flush(all|db)|swapdb|function\\|.*|pfdebug|xack|xnack|xcfgset|xidmprecord|trimslots|cluster\\|.*|receipts\\|flush";

    @Test
    void givenTheWriteCommands_whenOneHasNoEvent_thenThatIsOnPurpose() {
        assertThat(
                        new CommandTable(Families.all())
                                .allRows().stream()
                                        .filter(command ->
                                                command.has(Flag.WRITE)
                                                        && !command.has(Flag.MODULE))
                                        .filter(command -> command.event().equals(KeyEvents.NONE))
                                        .map(Command::name))
                .as("commands that need an event in KeyEvents")
                .allMatch(name -> name.matches(NAMED_BY_HANDLER) || name.matches(SILENT));
    }

    @Test
    void givenOnlySubkeyChannels_whenFieldsExpire_thenTheEventNamesThem(@TempDir Path folder)
            throws Exception {
        try (var both = NodeAndRedis.startNewest(folder)) {
            for (RespConnection client : List.of(both.ours, both.theirs)) {
                client.call("HSET", "h", "a", "1", "b", "2");
                client.call("CONFIG", "SET", "notify-keyspace-events", "Th");
                try (var listener = both.another(client)) {
                    listener.call("SUBSCRIBE", "__subkeyevent@0__:hexpired");
                    client.call("HPEXPIRE", "h", "1", "FIELDS", "1", "b");
                    assertThat(listener.read().elements().get(2).string()).isEqualTo("1:h|1:b");
                }
            }
        }
    }
}
