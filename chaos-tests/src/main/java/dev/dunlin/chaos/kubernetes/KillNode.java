// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.kubernetes;

/// Runs inside a node's pod, whose image has no `kill`: sends SIGKILL to the node and waits for its end.
///
/// Only this class file is in the pod, so it must use nothing but the JDK.
final class KillNode {
    static final String NODE_MAIN = "dev.dunlin.node.Main";

    private KillNode() {}

    public static void main(String[] args) {
        ProcessHandle node =
                ProcessHandle.allProcesses()
                        .filter(each -> each.info().commandLine().orElse("").contains(NODE_MAIN))
                        .findFirst()
                        .orElseThrow();
        node.destroyForcibly();
        node.onExit().join();
    }
}
