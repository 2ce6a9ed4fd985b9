// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;

/// Runs I/O where no checked exception may be thrown.
public final class Io {
    private Io() {}

    public interface Call<T> {
        T call() throws IOException;
    }

    public interface Task {
        void run() throws IOException;
    }

    public static <T> T get(Call<T> call) {
        try {
            return call.call();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static void run(Task task) {
        get(() -> {
            task.run();
            return task;
        });
    }
}
