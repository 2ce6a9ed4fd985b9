// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.load;

/// A kind of load that can be balanced.
public enum Metric {
    MEMORY,
    OPS,
    CPU;

    public double of(Usage usage) {
        return switch (this) {
            case MEMORY -> (double) usage.memoryBytes();
            case OPS -> usage.commands();
            case CPU -> usage.cpu();
        };
    }
}
