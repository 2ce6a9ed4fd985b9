// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.production;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.controlplane.health.Finding;
import dev.dunlin.controlplane.health.Finding.Severity;
import dev.dunlin.controlplane.health.Remedy;

/// A finding of the checklist. It is no [Finding], because plain `check` neither runs nor counts these checks.
///
/// @param id stable
public record Remark(String id, Severity severity, String object, Advice seen, Remedy remedy) {
    static final String NOT_CHECKED = "NOT_CHECKED";

    public Remark(String id, Severity severity, String object, String evidence, Remedy remedy) {
        this(id, severity, object, Advice.of(evidence), remedy);
    }

    public String evidence() {
        return seen.text();
    }

    public static Remark of(Finding finding) {
        return new Remark(
                finding.check().name(),
                finding.severity(),
                finding.object(),
                finding.seen(),
                finding.remedy());
    }

    /// Same, but a finding that is only a note on a test system fails its item too.
    static Remark failing(Finding finding) {
        return new Remark(
                finding.check().name(),
                Severity.WARN,
                finding.object(),
                finding.seen(),
                finding.remedy());
    }

    boolean isUnknown() {
        return id.equals(NOT_CHECKED);
    }

    boolean fails() {
        return severity != Severity.INFO && !isUnknown();
    }
}
