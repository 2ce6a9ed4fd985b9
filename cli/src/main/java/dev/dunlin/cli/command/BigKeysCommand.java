// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.CommonOptions;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.command.view.LoadView;
import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.BigKeys;
import dev.dunlin.controlplane.v1.FindBigKeysRequest;
import dev.dunlin.controlplane.v1.LoadServiceGrpc;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `clusterctl big-keys`.
@Command(
        name = "big-keys",
        description = {
            "Find the prefixes and keys that take the most memory.",
            "It scans every key of every primary, in small batches."
        },
        footer = {
            "",
            "It finds the prefixes itself: one ends after punctuation, or before a number.",
            "An indented prefix is a part of the one above it. With thousands of different",
            "prefixes, some sums are marked as estimated. With -o json, the sums are in",
            ".status.prefixes, .status.otherKeys and .status.databases.",
            "",
            "The nodes' user needs +scan +type +memory|usage. With a control plane, it needs",
            "the role operator.",
            "",
            "Examples:",
            "  clusterctl big-keys",
            "  clusterctl big-keys --keys 100 -o json"
        })
final class BigKeysCommand implements Callable<Integer> {
    private static final long NOTE_NS = 5_000_000_000L;

    private final Session session;

    @Option(
            names = "--keys",
            paramLabel = "N",
            defaultValue = "20",
            description = "How many keys to show, up to 1000. Default: ${DEFAULT-VALUE}.")
    int keys = 20;

    @Mixin CommonOptions common = new CommonOptions();

    BigKeysCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        try (Connection connection = session.connect(common)) {
            BigKeys result = connection.call(this::scan);
            session.print(common.output, LoadView.render(result), LoadView.document(result));
        }
        return ExitCode.OK.status();
    }

    private BigKeys scan(Connection connection) {
        long beganNs = System.nanoTime();
        long notedNs = beganNs;
        BigKeys last = BigKeys.getDefaultInstance();
        for (var messages =
                        LoadServiceGrpc.newBlockingStub(connection.channel())
                                .findBigKeys(
                                        FindBigKeysRequest.newBuilder().setKeysMax(keys).build());
                messages.hasNext(); ) {
            last = messages.next();
            long nowNs = System.nanoTime();
            if (nowNs - notedNs >= NOTE_NS && last.getKeysScanned() > 0) {
                notedNs = nowNs;
                double secondsLeft =
                        (nowNs - beganNs)
                                / 1e9
                                * (last.getKeysTotal() - last.getKeysScanned())
                                / last.getKeysScanned();
                session.note(
                        "scanned "
                                + last.getKeysScanned()
                                + " of "
                                + last.getKeysTotal()
                                + " keys, ETA "
                                + Words.duration(secondsLeft));
            }
        }
        return last;
    }
}
