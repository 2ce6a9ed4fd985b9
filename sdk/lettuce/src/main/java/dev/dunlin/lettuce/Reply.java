// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lettuce;

import io.lettuce.core.output.CommandOutput;
import io.lettuce.core.protocol.RedisCommand;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One whole reply, as the calls that Lettuce's parser has made. The application's output gets only the final one, and never half of one.
///
/// @param error its text, if the reply is an error
record Reply(List<Consumer<CommandOutput<?, ?, ?>>> calls, @Nullable String error, boolean isNull) {
    static final Reply OK =
            of(output -> output.setSingle(StandardCharsets.US_ASCII.encode("OK")), null);

    /// What EXEC answers if a watched key has changed.
    static final Reply ABORTED = of(output -> output.set(null), null);

    static Reply ofError(String text) {
        return of(output -> output.setError(StandardCharsets.UTF_8.encode(text)), text);
    }

    private static Reply of(Consumer<CommandOutput<?, ?, ?>> call, @Nullable String error) {
        return new Reply(List.of(call, output -> output.complete(0)), error, false);
    }

    void deliverTo(RedisCommand<?, ?, ?> command) {
        CommandOutput<?, ?, ?> output = command.getOutput();
        if (output != null) {
            calls.forEach(call -> call.accept(output));
        }
        command.complete();
    }
}
