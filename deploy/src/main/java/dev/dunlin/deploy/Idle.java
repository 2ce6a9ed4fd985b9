// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

/// Keeps a pod running until it is deleted, so that `kubectl exec` can start clusterctl in it. The image has no `sleep`.
public final class Idle {
    private Idle() {}

    static void main() throws InterruptedException {
        Thread.currentThread().join();
    }
}
