// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.retention;

/// Keeps a backup because it is the last one from before an incident.
///
/// @param text see [Incident#text]
/// @param sinceMs the Unix time of the run that noticed the incident
public record Hold(String backup, Incident.Kind kind, String text, long sinceMs) {
    /// {@return whether it has no time, and ends when all nodes answer}
    public boolean isForOutage() {
        return kind == Incident.Kind.OUTAGE;
    }
}
