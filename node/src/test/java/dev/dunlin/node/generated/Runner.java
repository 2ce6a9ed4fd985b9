// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.generated;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Runs series. It keeps the nodes from one to the next, and replaces them after a failure.
final class Runner implements AutoCloseable {

    /// @param series the steps up to the one at which the check failed
    record Failure(Series series, Violation violation) {}

    final Tally tally = new Tally();
    private final Path directory;
    private final Map<Boolean, Deployment> deployments = new HashMap<>();
    private int started;

    Runner(Path directory) {
        this.directory = directory;
    }

    Optional<Failure> run(Series series) {
        try (var errors = new LoggedErrors()) {
            Deployment nodes = deployments.computeIfAbsent(series.clustered(), this::start);
            int steps = 0;
            try (var run = new SeriesRun(nodes, tally)) {
                while (steps < series.steps().size() && errors.first().isEmpty()) {
                    run.run(series.steps().get(steps++));
                }
                if (errors.first().isEmpty()) {
                    run.finish();
                }
                Violation.Kind.INTERNAL_ERROR.unless(errors.first().isEmpty(), errors::first);
                return Optional.empty();
            } catch (RuntimeException | AssertionError thrown) {
                Violation violation = explain(thrown, errors.first());
                deployments.remove(series.clustered());
                try {
                    nodes.close();
                } catch (RuntimeException damaged) {
                    violation.addSuppressed(damaged);
                }
                return Optional.of(
                        new Failure(series.with(series.steps().subList(0, steps)), violation));
            }
        }
    }

    private Deployment start(boolean clustered) {
        try {
            return new Deployment(directory.resolve("nodes" + started++), clustered);
        } catch (Exception e) {
            throw new IllegalStateException("the nodes did not start", e);
        }
    }

    /// A logged error says more than the closed connection or the full sync that follows it.
    private static Violation explain(Throwable thrown, String loggedError) {
        if (thrown instanceof Violation violation && loggedError.isEmpty()) {
            if (violation.kind() == Violation.Kind.HANG) {
                addRunningThreads(violation);
            }
            return violation;
        }
        // A load that fails has its reason in the log.
        Violation.Kind kind =
                thrown instanceof Violation failed && failed.kind().loads()
                        ? failed.kind()
                        : Violation.Kind.INTERNAL_ERROR;
        var violation =
                new Violation(kind, loggedError.isEmpty() ? thrown.toString() : loggedError);
        violation.initCause(thrown);
        return violation;
    }

    private static void addRunningThreads(Violation violation) {
        Thread.getAllStackTraces()
                .forEach((thread, frames) -> {
                    if (thread.getState() == Thread.State.RUNNABLE
                            && frames.length > 0
                            && !frames[0].isNativeMethod()) {
                        var place = new Exception(thread.getName() + " is running");
                        place.setStackTrace(frames);
                        violation.addSuppressed(place);
                    }
                });
    }

    @Override
    public void close() {
        deployments.values().forEach(Deployment::close);
    }
}
