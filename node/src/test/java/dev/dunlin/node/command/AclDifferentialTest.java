// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.command.table.CommandTable;
import dev.dunlin.node.server.Families;
import dev.dunlin.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Random users, rules and commands beside a real server. Redis 7.0 has other words for its refusals and shows rules in another order, so
/// there only the decisions are compared.
///
/// `-Dacl.decisions=1000000` is the long form.
@Tag("long-run")
class AclDifferentialTest {
    private static final int DECISIONS = Integer.getInteger("acl.decisions", 20_000);
    private static final int DRY_RUNS = 40;
    private static final int REAL_RUNS = 10;

    @TempDir private Path folder;

    @AutoClose private NodeAndRedis both;
    private Peer peer;
    private final List<String> differences = new ArrayList<>();
    private int refusals;

    @BeforeEach
    void start() throws Exception {
        both = NodeAndRedis.startNewest(folder);
        peer = Peer.of(both.theirs);
    }

    @Test
    void givenRandomUsers_whenTheyTryRandomCommands_thenBothServersDecideTheSame()
            throws Exception {
        List<Command> rows = new ArrayList<>();
        for (Command row : new CommandTable(Families.all()).allRows()) {
            if (hasTheSameRow(row)) {
                rows.add(row);
            }
        }
        assertThat(rows).hasSizeGreaterThan(300);
        Set<String> names = rows.stream().map(Command::name).collect(Collectors.toSet());
        var generator = new AclGenerator(new Random(Seeds.LONG_RUN), rows, peer.valkey() >= 901);
        try (var ours = both.another(both.ours);
                var theirs = both.another(both.theirs)) {
            for (int done = 0;
                    done < DECISIONS && differences.size() < 20;
                    done += DRY_RUNS + REAL_RUNS) {
                String user = generator.pick("ann", "bob");
                compare(both.ours, both.theirs, List.of(acl("SETUSER", user, generator.rules())));
                if (peer.redis() >= 702 && !peer.isValkey()) {
                    compare(both.ours, both.theirs, List.of(List.of("ACL", "GETUSER", user)));
                }
                compare(
                        both.ours,
                        both.theirs,
                        Stream.generate(generator::anyCommand)
                                .filter(command -> isAmong(command, names))
                                .filter(command ->
                                        !isOverlooked(command) && !hasSloppyCount(command))
                                .limit(DRY_RUNS)
                                .map(command -> acl("DRYRUN", user, command))
                                .toList());
                // One by one: Redis 7.2 does not answer a wrong password while other replies wait.
                for (int i = 0; i < REAL_RUNS; i++) {
                    List<String> command = generator.harmlessCommand();
                    if (command.getFirst().equals("AUTH")) {
                        compare(ours, theirs, List.of(List.of("RESET")));
                    }
                    if (command.getFirst().equals("MULTI")) {
                        // Valkey treats a MULTI within another differently.
                        compare(ours, theirs, List.of(List.of("EXEC")));
                    }
                    compare(ours, theirs, List.of(command));
                }
            }
        }
        assertThat(differences).as("-Dseed=%d", Seeds.LONG_RUN).isEmpty();
        assertThat(refusals).isBetween(DECISIONS / 5, DECISIONS / 5 * 4);
        assertThat(denials(both.ours)).isEqualTo(denials(both.theirs));
    }

    /// Categories and keys of some commands have changed between versions.
    private boolean hasTheSameRow(Command row) throws IOException {
        return peer.has(row.name())
                && !row.has(Flag.MODULE)
                && facts(both.ours, row).equals(facts(both.theirs, row));
    }

    private static String facts(RespConnection server, Command row) throws IOException {
        List<Reply> fields =
                server.call("COMMAND", "INFO", row.name()).elements().getFirst().elements();
        return fields.get(1)
                + " "
                + fields.get(6).sorted(1)
                + fields.get(8).elements().stream()
                        .map(spec -> spec.elements().reversed().subList(0, 6))
                        .toList();
    }

    /// Redis does not check the key of a PFMERGE without sources. `AclTest` has more such keys.
    /// Valkey checks nothing at all if the number of a database is invalid, as the command fails anyway.
    private boolean isOverlooked(List<String> command) {
        String line = String.join("|", command).toLowerCase(Locale.ROOT);
        boolean namesDatabase = line.matches("(?s)(select|swapdb|move|copy)\\|.*");
        boolean isValid =
                line.matches("(select|swapdb\\|\\d|move\\|\\w+|copy\\|\\w+\\|\\w+\\|db)\\|\\d");
        return line.matches("pfmerge\\|[^|]*") || (peer.isValkey() && namesDatabase && !isValid);
    }

    /// Redis looks for keys after a count such as `+1` or `1.5`, although the command fails in both servers.
    private static boolean hasSloppyCount(List<String> command) {
        return command.getFirst().matches("(?i).*(MPOP|INTER|UNION|DIFF).*")
                && command.stream()
                        .limit(3)
                        .anyMatch(word ->
                                word.matches("(?s)[ +-]*\\d.*")
                                        && !word.matches("-?(0|[1-9]\\d{0,8})"));
    }

    private static boolean isAmong(List<String> command, Set<String> names) {
        String name = command.getFirst().toLowerCase(Locale.ROOT);
        return names.contains(
                names.contains(name + "|help") && command.size() > 1
                        ? name + "|" + command.get(1).toLowerCase(Locale.ROOT)
                        : name);
    }

    private static List<List<Reply>> denials(RespConnection server) throws IOException {
        return server.call("ACL", "LOG", "30").elements().stream()
                .map(entry -> entry.elements().subList(0, 10))
                .toList();
    }

    private static List<String> acl(String subcommand, String user, List<String> words) {
        return Stream.concat(Stream.of("ACL", subcommand, user), words.stream()).toList();
    }

    private void compare(RespConnection ours, RespConnection theirs, List<List<String>> commands)
            throws IOException {
        ours.sendAll(commands);
        theirs.sendAll(commands);
        for (List<String> command : commands) {
            String our = decision(ours.read());
            String their = decision(theirs.read());
            refusals += their.contains("permissions") ? 1 : 0;
            if (!our.equals(their)) {
                differences.add(command + ": " + our + " but " + their);
            }
        }
    }

    private String decision(Reply reply) {
        String text = reply.toString();
        return peer.redis() >= 702
                ? text
                : text.replaceAll("\0[^']*", "")
                        .replaceAll("([Tt]his user|User \\w+) has no", "No")
                        .replaceAll("one of the (key|channel)s used as arguments", "a $1")
                        .replaceAll(
                                "(ACL failure in script|The user executing the script)[^,]*?(key|channel|command)[^,\\]]*",
                                "script: $2");
    }
}
