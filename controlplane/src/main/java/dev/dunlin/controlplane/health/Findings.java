// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Collects the findings of several checks. A check that throws becomes a finding, and the others still run (ADR 87).
///
/// Thread: the caller's.
public final class Findings {
    private static final Logger LOG = LoggerFactory.getLogger(Findings.class);

    private final List<Finding> found = new ArrayList<>();
    private final Set<Finding.Check> passing;

    public Findings() {
        this(Set.of());
    }

    /// @param passing the checks that raise no alarm for now; see [Disagreements]
    public Findings(Set<Finding.Check> passing) {
        this.passing = passing;
    }

    public void add(Finding finding) {
        found.add(finding);
    }

    /// @param subject what the check is about, such as `backups`
    public void collect(String subject, Supplier<List<Finding>> check) {
        attempt(subject, check).ifPresent(found::addAll);
    }

    public void run(String subject, Runnable check) {
        try {
            check.run();
        } catch (RuntimeException e) {
            add(failure(subject, e));
        }
    }

    /// {@return the result; empty if that has failed}
    public <T> Optional<T> attempt(String subject, Supplier<T> work) {
        try {
            return Optional.of(work.get());
        } catch (RuntimeException e) {
            add(failure(subject, e));
            return Optional.empty();
        }
    }

    /// {@return all findings, the worst first}
    public List<Finding> list() {
        return found.stream().flatMap(this::unlessPassing).sorted(Finding.ORDER).toList();
    }

    /// An open slot remains a note, because clients are redirected meanwhile.
    private Stream<Finding> unlessPassing(Finding finding) {
        if (!passing.contains(finding.check())) {
            return Stream.of(finding);
        }
        return finding.check() == Finding.Check.OPEN_SLOT
                ? Stream.of(
                        new Finding(
                                finding.check(),
                                Finding.Severity.INFO,
                                finding.object(),
                                finding.seen(),
                                Remedy.NONE))
                : Stream.empty();
    }

    /// The evidence lacks the exception's message, which may quote a node's secrets. So a support bundle can have it.
    public static Finding failure(String subject, RuntimeException e) {
        // Every poll repeats the checks.
        LOG.debug("check failed subject=\"{}\"", subject, e);
        String where =
                Stream.of(e.getStackTrace())
                        .filter(frame -> frame.getClassName().startsWith("dev.dunlin."))
                        .findFirst()
                        .map(frame -> " at " + frame.getFileName() + ":" + frame.getLineNumber())
                        .orElse("");
        return new Finding(
                Finding.Check.CHECK_FAILED,
                Finding.Severity.WARN,
                subject,
                "not checked, because of " + e.getClass().getSimpleName() + where,
                Remedy.clusterctl("support-bundle FILE")
                        .noting("this is a bug in Dunlin; report it with that file"));
    }
}
