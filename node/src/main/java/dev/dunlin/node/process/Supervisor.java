// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.process;

import dev.dunlin.formats.memory.UnixDatagrams;
import dev.dunlin.node.config.ProcessDirectives;
import dev.dunlin.node.config.Settings;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports the state of the process to systemd, as `sd_notify` does. Does nothing unless
/// `supervised` enables it.
///
/// Thread: the main thread.
public final class Supervisor {
    private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);

    private static final String SOCKET =
            Objects.requireNonNullElse(System.getenv("NOTIFY_SOCKET"), "");
    private static final long WAIT_MS = 5000;

    private final boolean listens;

    public Supervisor(Settings settings) {
        listens = isSystemd(settings);
        String wanted = settings.get(ProcessDirectives.SUPERVISED);
        if (wanted.equals("upstart")) {
            LOG.warn(
                    "Upstart is not notified when the node is ready; remove 'expect stop' from its job");
        } else if (wanted.equals("systemd") && !listens) {
            LOG.warn(
                    "systemd supervision was requested, but NOTIFY_SOCKET is not set; give the unit Type=notify");
        }
    }

    /// {@return whether systemd supervises the process; any thread}
    public static boolean isSystemd(Settings settings) {
        return !SOCKET.isEmpty()
                && List.of("systemd", "auto").contains(settings.get(ProcessDirectives.SUPERVISED));
    }

    public void loading() {
        tell("STATUS=Loading the data set\n");
    }

    public void ready() {
        tell("STATUS=Ready to accept connections\nREADY=1\n");
    }

    public void stopping() {
        tell("STATUS=Shutting down\nSTOPPING=1\n");
    }

    private void tell(String state) {
        if (listens && !UnixDatagrams.send(SOCKET, state, WAIT_MS)) {
            LOG.warn(
                    "systemd cannot be reached; check NOTIFY_SOCKET socket={} state=\"{}\"",
                    SOCKET,
                    state.strip());
        }
    }
}
