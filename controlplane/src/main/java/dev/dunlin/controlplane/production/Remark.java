// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.production;

import dev.dunlin.controlplane.health.Finding;
import dev.dunlin.controlplane.health.Finding.Severity;
import dev.dunlin.controlplane.health.Remedy;

/// A finding of the checklist. It is no [Finding], because plain `check` neither runs nor counts these checks.
///
/// @param id stable
public record Remark(String id, Severity severity, String object, String evidence, Remedy remedy) {
    static final String NOT_CHECKED = "NOT_CHECKED";

    public static Remark of(Finding finding) {
        return new Remark(
                finding.check().name(),
                finding.severity(),
                finding.object(),
                finding.evidence(),
                finding.remedy());
    }

    boolean isUnknown() {
        return id.equals(NOT_CHECKED);
    }

    boolean fails() {
        return severity != Severity.INFO && !isUnknown();
    }
}
