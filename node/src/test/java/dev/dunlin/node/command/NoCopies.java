// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.persistence.api.AppendOnly;
import dev.dunlin.node.persistence.api.SetAsideCopies;
import dev.dunlin.node.resp.RespError;
import java.util.Map;
import java.util.function.Consumer;

/// Refuses every request, because a [CommandHarness] has no disk.
final class NoCopies implements SetAsideCopies {
    private static CommandException refusal() {
        return new CommandException(RespError.of("ERR a harness has no files"));
    }

    @Override
    public Claimed claimedKeys() {
        throw refusal();
    }

    @Override
    public void save(String reason) {
        throw refusal();
    }

    @Override
    public boolean mustSaveLostData() {
        return false;
    }

    @Override
    public void saveLostData(AppendOnly.Done onDone) {
        throw refusal();
    }

    @Override
    public void files(
            String copy, Consumer<Map<String, Long>> onFiles, Consumer<String> onProblem) {
        throw refusal();
    }

    @Override
    public void read(
            String copy,
            String file,
            long offset,
            Consumer<byte[]> onBytes,
            Consumer<String> onProblem) {
        throw refusal();
    }

    @Override
    public void delete(String copy, Runnable onDeleted, Consumer<String> onProblem) {
        throw refusal();
    }

    @Override
    public void noteMerge(
            String copy,
            boolean whole,
            String clusterId,
            Runnable onStored,
            Consumer<String> onProblem) {
        throw refusal();
    }
}
