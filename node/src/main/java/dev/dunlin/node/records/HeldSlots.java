// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.records;

import dev.dunlin.base.cluster.SlotHold;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.config.TextFiles;
import dev.dunlin.node.observe.InfoText;
import dev.dunlin.node.resp.RespError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This node's [SlotHold]. It is kept in `nodes.conf.held`, so that a restart does not show clients a part of the keys.
///
/// Thread: owned by the node's loop. A change blocks it until the file is written.
public final class HeldSlots {
    public static final RespError REFUSAL =
            RespError.of("LOADING The keys of this slot are being loaded from a backup");

    private static final Logger LOG = LoggerFactory.getLogger(HeldSlots.class);

    private final Path file;
    private HoldState state = HoldState.NONE;

    /// @throws IOException when the file is damaged
    public HeldSlots(Settings settings) throws IOException {
        file = Path.of(settings.path(Directives.CLUSTER_CONFIG_FILE) + ".held");
        if (settings.get(Directives.CLUSTER_ENABLED) && Files.exists(file)) {
            state = parse(TextFiles.read(file));
        }
    }

    private HoldState parse(String text) throws IOException {
        try {
            return HoldState.parse(text);
        } catch (IllegalArgumentException e) {
            throw new IOException(file + " is damaged. Replace it by that of another node", e);
        }
    }

    public SlotHold current() {
        return state.hold();
    }

    public HoldState state() {
        return state;
    }

    /// Throws if the old hold stays.
    public void replace(HoldState next) throws IOException {
        if (!next.equals(state)) {
            TextFiles.replace(file, next.text());
            state = next;
            LOG.info(
                    "held slots changed serial={} slots=\"{}\"",
                    current().serial(),
                    current().slots());
        }
    }

    public void writeInfo(InfoText text) {
        text.field(SlotHold.SERIAL_FIELD, current().serial())
                .field(SlotHold.SLOTS_FIELD, current().slots().toString())
                .field(SlotHold.COMMAND_FIELD, state.command())
                .field(SlotHold.KEPT_FIELD, state.kept().toString());
    }
}
