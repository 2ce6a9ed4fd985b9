// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.run;

import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.traffic.Answer;
import dev.dunlin.chaos.traffic.FollowingClient;
import dev.dunlin.chaos.traffic.KeyClient;
import dev.dunlin.chaos.traffic.Request;
import java.time.Duration;

/// Reads one slot after the faults were healed. It repeats a read until it succeeds; each attempt is an operation of its own.
///
/// Thread: one owner.
public final class FinalReader implements KeyClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RETRIES = Duration.ofSeconds(10);

    private final RunContext run;
    private final FollowingClient client;
    private Answer last = new Answer(-1, false, false, null, "");

    public FinalReader(RunContext run, String tag) {
        this.run = run;
        client =
                new FollowingClient(
                        run.cluster(),
                        run.recorder(),
                        run.ownerOf(tag),
                        RunContext.GROUP_B,
                        TIMEOUT);
    }

    /// Once a slot was not served in time, no reader of this run waits for it again. The checkers notice the missing reads.
    @Override
    public Answer send(Request read) {
        String tag = read.key().substring(0, read.key().indexOf('}') + 1);
        if (run.unservedTags().contains(tag) || !Cluster.await(RETRIES, () -> succeeds(read))) {
            run.unservedTags().add(tag);
            return new Answer(-1, false, false, null, "not served");
        }
        return last;
    }

    private boolean succeeds(Request read) {
        last = client.send(read);
        return last.isOk() && last.refusal().isEmpty();
    }

    @Override
    public void close() {
        client.close();
    }
}
