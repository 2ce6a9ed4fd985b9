// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.args.NativeCopy;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.command.table.CommandTable;
import dev.dunlin.node.server.Families;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CommandTableTest {
    /// The table sets the bit that makes a letter small in all bytes, which also changes other characters.
    @Test
    void givenANameWithOneBitChanged_whenLookedUp_thenOnlyTheCaseOfALetterMakesNoDifference() {
        var table = new CommandTable(Families.all());
        for (Command command : table.all()) {
            for (int bit = 0; bit < command.name().length() * Byte.SIZE; bit++) {
                byte[] name = command.name().getBytes(UTF_8);
                name[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
                String text = new String(name, ISO_8859_1);
                Optional<Command> found =
                        NativeCopy.with(
                                name, at -> Optional.ofNullable(table.find(at, name.length)));

                assertThat(found.orElse(null))
                        .as(text)
                        .isSameAs(table.original(text.toLowerCase(Locale.ROOT)));
            }
        }
    }
}
