// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.workload;

import dev.dunlin.chaos.checker.Resends;
import dev.dunlin.chaos.cluster.HashSlot;
import dev.dunlin.chaos.run.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// The workloads by name.
public final class Workloads {
    /// One slot in each sixth of the slot range, so that each of three shards begins with two.
    public static final List<String> TAGS =
            IntStream.range(0, 6)
                    .mapToObj(sixth ->
                            "{"
                                    + HashSlot.tagWithin(
                                            sixth * HashSlot.COUNT / 6 + 100,
                                            (sixth + 1) * HashSlot.COUNT / 6 - 100)
                                    + "}")
                    .toList();

    // spotless:off
    public static final List<WorkloadType> ALL = List.of(
        new WorkloadType("register",      "SET, GET and compare-and-set",                                  100, DataWorkloads::register, DataWorkloads::get),
        new WorkloadType("list-append",   "transactions that append to and read three lists",              40,  DataWorkloads::listAppend, DataWorkloads::readLists),
        new WorkloadType("set",           "SADD, SREM and SMEMBERS",                                       100, DataWorkloads::set, DataWorkloads::readSet),
        new WorkloadType("counter",       "INCRBY and GET",                                                100, DataWorkloads::counter, DataWorkloads::readCounter),
        new WorkloadType("queue",         "RPUSH, then LMOVE or BLMOVE to a processing list, then LREM",   80,  DataWorkloads::queue, DataWorkloads::readQueue),
        new WorkloadType("stream",        "XADD, XREADGROUP, XACK and XAUTOCLAIM",                         60,  StreamWorkload::step, StreamWorkload::read),
        new WorkloadType("lock",          "SET NX with a fencing token, and writes that the token guards", 60,  ApplicationWorkloads::lock, ApplicationWorkloads::readLock),
        new WorkloadType("bank-lua",      "transfers between accounts in a script",                        100, ApplicationWorkloads::transferByScript, ApplicationWorkloads::readAccounts),
        new WorkloadType("bank-multi",    "transfers between accounts with WATCH and MULTI",               100, ApplicationWorkloads::transferByMulti, ApplicationWorkloads::readAccounts),
        new WorkloadType("stock",         "orders and cancellations of 20 items",                          60,  ApplicationWorkloads::stock, ApplicationWorkloads::readStock),
        new WorkloadType("payment",       "payments with idempotency keys, sent several times",            60,  ApplicationWorkloads::payment, DataWorkloads::readCounter),
        new WorkloadType("expiry",        "SET with a TTL, and GET before and after it ends",              6,   DataWorkloads::expiry, DataWorkloads::get),
        new WorkloadType("replica-reads", "RPUSH on the primary, LRANGE on replicas",                      60,  DataWorkloads::replicaReads, DataWorkloads::readList),
        new WorkloadType(JsonWorkload.NAME, "JSON.ARRAPPEND with JSON.NUMINCRBY, and JSON.GET",            60,  JsonWorkload::step, JsonWorkload::read),
        new WorkloadType("blocking-queue",  "workers that wait in BLMOVE for an RPUSH",                    80,  BlockingWorkloads::pushJob, BlockingWorkloads::readJobs, BlockingWorkloads::awaitJob),
        new WorkloadType("blocking-stream", "consumers that wait in XREADGROUP for an XADD",               80,  BlockingWorkloads::addEntry, BlockingWorkloads::readEntries, BlockingWorkloads::awaitEntry),
        new WorkloadType(Resends.WITH_IDS, "writes with ids, resent until answered, and repeated later",   60,  ResendingWorkloads::withIds, ResendingWorkloads::read));

    /// Runs beside the workload with ids, to show what the same faults do without them.
    private static final WorkloadType PLAIN_RESENDS =
        new WorkloadType(Resends.WITHOUT_IDS, "RPUSH, resent until answered",                              100, ResendingWorkloads::withoutIds, DataWorkloads::readList);
    // spotless:on

    private Workloads() {}

    /// {@return the workloads that a name stands for: one, both for `bank`, or `all`; empty if the name is unknown}
    public static List<WorkloadType> named(String name) {
        return ALL.stream()
                .filter(type ->
                        name.equals("all")
                                || type.name().equals(name)
                                || (name.equals("bank") && type.name().startsWith("bank-")))
                .toList();
    }

    /// {@return these workloads on the slots of `tags`, together with the probes that every mix needs}
    ///
    /// @param perSecond steps a second of all workloads together
    public static List<Workload> mix(
            List<WorkloadType> types, List<String> tags, double perSecond) {
        List<Workload> workloads = new ArrayList<>();
        types.forEach(
                type -> workloads.add(new KeyedWorkload(type, tags, perSecond / types.size())));
        if (types.stream().anyMatch(type -> type.name().equals(Resends.WITH_IDS))) {
            workloads.add(new KeyedWorkload(PLAIN_RESENDS, tags, perSecond / types.size()));
        }
        workloads.add(new NodeProbes(tags));
        return workloads;
    }
}
