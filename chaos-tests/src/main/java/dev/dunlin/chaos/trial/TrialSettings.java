// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// What the command line says about a trial.
///
/// @param chart         the chart's folder
/// @param oldChart      the folder of an earlier chart to begin with; empty when there is none
/// @param namespace     the namespace to make
/// @param image         image to begin with, as NAME:TAG; empty for the chart's own
/// @param newImage      image to upgrade to; empty when there is none
/// @param helmOptions   further options for helm, such as `--set=...`
/// @param secure        whether the cluster gets TLS, users, a password and tokens from a Secret
/// @param oneShard      whether the cluster starts with one shard and two replicas
/// @param outside       address of a machine, through whose NodePorts the clients connect; empty when they run inside
/// @param clientPrefix  command that runs a program inside the cluster's network; empty when clients run in pods
/// @param clientImage   image with Python for the pod of a client; empty when there are no such pods
/// @param clientTimeoutSeconds how long clients wait for a reply; 0 for the default of their libraries
/// @param clientMachine the machine on which clients run, which is never stopped; empty when they run elsewhere
/// @param load          shell command that loads the image in `$ARCHIVE` on the machines; empty when there is none
/// @param archive       archive to load; empty when there is none
/// @param machineStop   shell command that ends the machine `$MACHINE` at once
/// @param machineStart  shell command that brings it back
/// @param kill          shell command that ends the process of pod `$POD` (uid `$POD_UID`) on `$MACHINE` with signal 9
/// @param keys          number of filler keys, which never change while the cluster does
/// @param shardsMax     shards to scale to
/// @param plannedGapMs  the longest time without an acknowledged write that planned work may cost
/// @param deadline      how long the cluster may take to settle after a change
/// @param folder        where logs go
/// @param seed          seed of everything random here
public record TrialSettings(
        Path chart,
        String oldChart,
        String namespace,
        String image,
        String newImage,
        List<String> helmOptions,
        boolean secure,
        boolean oneShard,
        String outside,
        List<String> clientPrefix,
        String clientImage,
        int clientTimeoutSeconds,
        String clientMachine,
        String load,
        String archive,
        String machineStop,
        String machineStart,
        String kill,
        int keys,
        int shardsMax,
        long plannedGapMs,
        Duration deadline,
        Path folder,
        long seed) {}
