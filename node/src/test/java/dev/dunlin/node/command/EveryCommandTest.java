// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.command.table.CommandTable;
import dev.dunlin.node.server.Families;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.node.testkit.CheckedNodes;
import dev.dunlin.testkit.Words;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What must hold for every row of the command table.
@CheckedNodes
class EveryCommandTest {
    @TempDir private Path dir;

    @Test
    void givenAUserWhoMayDoAllButOneCommand_whenItSendsThat_thenItIsRefused() throws Exception {
        try (Node node = TestNodes.start(dir);
                var admin = new RespConnection(node.port());
                var user = new RespConnection(node.port())) {
            admin.call("ACL", "SETUSER", "ann", "on", "nopass", "~*", "&*");
            user.call("AUTH", "ann", "any");
            List<String> before = List.of("PING");
            for (Command row : new CommandTable(Families.all()).allRows()) {
                if (row.has(Flag.NO_AUTH) || (row.isContainer() && row.arity() != -1)) {
                    continue;
                }
                List<String> command = AclGenerator.call(row, () -> "1");
                admin.call("ACL", "SETUSER", "ann", "+@all", "-" + row.name());

                assertThat(user.call(command).text())
                        .endsWith(
                                "NOPERM User ann has no permissions to run the '"
                                        + row.name()
                                        + "' command");
                assertThat(admin.call(Words.of("ACL DRYRUN ann {}", before)).text())
                        .isEqualTo("OK");
                before = command;
            }
        }
    }
}
