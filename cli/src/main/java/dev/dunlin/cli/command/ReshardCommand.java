// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.CommonOptions;
import dev.dunlin.cli.command.options.MigrationOptions;
import dev.dunlin.cli.command.session.ChangeFlow;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.controlplane.v1.ProposePlanRequest;
import dev.dunlin.controlplane.v1.ReshardGoal;
import dev.dunlin.controlplane.v1.SlotRange;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `clusterctl reshard`.
@Command(
        name = "reshard",
        description = "Migrate slots and their keys to one primary, without downtime.",
        footer = {
            "",
            "A NODE is HOST:PORT, an id, or the first characters of an id (at least four).",
            "",
            "Refused (exit 4) if a shard that gets slots lacks the memory for their keys,",
            "or has a replica that is not in sync.",
            "",
            "With a control plane, it needs the role operator.",
            "",
            "Examples:",
            "  clusterctl reshard --to 127.0.0.1:7007 --count 4096",
            "        4096 slots, taken from every other primary in proportion",
            "  clusterctl reshard --from HOST:7001 --to HOST:7002 --count 9 --dry-run",
            "  clusterctl reshard --to 127.0.0.1:7002 --slots 0-99,5461",
            "        exactly these slots; also finishes an interrupted migration"
        })
final class ReshardCommand implements Callable<Integer> {
    private static final int SLOT_MAX = 16_383;

    private final Session session;

    @Mixin MigrationOptions change = new MigrationOptions();

    @Option(
            names = "--from",
            paramLabel = "NODE",
            split = ",",
            description = "Primaries to take slots from. Default: every other one.")
    List<String> from = new ArrayList<>();

    @Option(
            names = "--to",
            paramLabel = "NODE",
            required = true,
            description = "The primary that gets the slots.")
    String to = "";

    @Option(names = "--count", paramLabel = "N", description = "How many slots to migrate.")
    int count;

    @Option(
            names = "--slots",
            paramLabel = "RANGES",
            defaultValue = "",
            description = "Exactly which slots, such as 0-99,5461.")
    String slots = "";

    @Mixin CommonOptions common = new CommonOptions();

    ReshardCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        if ((count == 0) == slots.isEmpty()) {
            throw new CliException(
                    ExitCode.USAGE,
                    "give either --count N or --slots RANGES",
                    "",
                    clusterctl("reshard --help"));
        }
        var goal =
                ReshardGoal.newBuilder()
                        .addAllSources(from)
                        .setTarget(to)
                        .setSlotCount(count)
                        .addAllSlots(ranges(slots));
        var request = ProposePlanRequest.newBuilder().setReshard(goal).build();
        try (Connection connection = session.connect(common)) {
            var plan = connection.call(c -> c.plans().propose(request));

            new ChangeFlow(session, connection, common.output, change)
                    .run(plan, clusterctl("reshard --yes").asTyped());
            return ExitCode.OK.status();
        }
    }

    /// {@return the ranges written as `0-99,5461`}
    static List<SlotRange> ranges(String text) {
        var ranges = new ArrayList<SlotRange>();
        if (text.isEmpty()) {
            return ranges;
        }
        for (String part : text.strip().split(" *, *", -1)) {
            int dash = part.indexOf('-');
            try {
                int first = Integer.parseInt(dash < 0 ? part : part.substring(0, dash));
                int last = dash < 0 ? first : Integer.parseInt(part.substring(dash + 1));
                if (first >= 0 && first <= last && last <= SLOT_MAX) {
                    ranges.add(SlotRange.newBuilder().setFirst(first).setLast(last).build());
                    continue;
                }
            } catch (NumberFormatException _) {
                // The error below covers this mistake too.
            }
            throw new CliException(
                    ExitCode.USAGE,
                    "not slots: \"" + part + "\"; wanted numbers from 0 to 16383, as in 0-99,5461",
                    "",
                    clusterctl("reshard --help"));
        }
        return ranges;
    }
}
