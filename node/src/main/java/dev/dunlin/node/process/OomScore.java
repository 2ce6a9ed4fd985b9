// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.process;

import dev.dunlin.node.config.ProcessDirectives;
import dev.dunlin.node.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// `oom-score-adj`: tells Linux how readily to kill this process when memory runs out. A process counts as a primary while any of its
/// nodes is one.
///
/// Thread: any, one at a time.
public final class OomScore {
    private static final Logger LOG = LoggerFactory.getLogger(OomScore.class);

    private static final Path FILE = Path.of("/proc/self/oom_score_adj");
    private static final int SCORE_MAX = 1000;

    /// The score before this class changed it; empty while it has not.
    private OptionalInt inherited = OptionalInt.empty();

    private Wish wish;
    private int primaries;

    private record Wish(String mode, List<Integer> scores) {
        static Wish of(Settings settings) {
            return new Wish(
                    settings.get(ProcessDirectives.OOM_SCORE_ADJ),
                    settings.get(ProcessDirectives.OOM_SCORE_ADJ_VALUES));
        }
    }

    /// Sets the score for a process whose nodes are all primaries.
    public OomScore(Settings settings, int nodes) {
        wish = Wish.of(settings);
        primaries = nodes;
        write(wish);
    }

    /// Obeys changed directives.
    ///
    /// @throws IllegalArgumentException when the kernel refuses the score
    public synchronized void change(Settings settings) {
        Wish next = Wish.of(settings);
        if (!next.equals(wish) && !write(next)) {
            throw new IllegalArgumentException(
                    "Failed to set current oom_score_adj. Check server logs.");
        }
        wish = next;
    }

    /// Notes that a node has become a primary, or is one no longer.
    public synchronized void roleChanged(boolean primary) {
        primaries += primary ? 1 : -1;
        write(wish);
    }

    private boolean write(Wish wanted) {
        boolean off = wanted.mode.equals("no");
        if (off && inherited.isEmpty()) {
            return true;
        }
        try {
            int base =
                    inherited.isPresent()
                            ? inherited.getAsInt()
                            : Integer.parseInt(Files.readAllLines(FILE).getFirst());
            long score = off ? 0 : wanted.scores.get(primaries > 0 ? 0 : 1);
            score += wanted.mode.equals("absolute") ? 0 : base;
            Files.writeString(FILE, Integer.toString(Math.clamp(score, -SCORE_MAX, SCORE_MAX)));
            inherited = off ? OptionalInt.empty() : OptionalInt.of(base);
            return true;
        } catch (IOException e) {
            LOG.warn(
                    "Unable to write oom_score_adj; lowering it needs CAP_SYS_RESOURCE reason=\"{}\"",
                    e.toString());
            return false;
        }
    }
}
