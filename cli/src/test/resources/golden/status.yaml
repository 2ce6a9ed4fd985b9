apiVersion: clusterctl.dunlin.dev/v1
kind: ClusterStatus
metadata:
  fingerprint: "0123456789ab"
status:
  healthy: true
  health: degraded
  slotsAssigned: 16384
  slotsOk: 16384
  openSlots: 0
  currentEpoch: 6
  nodes:
  - id: "1111111111111111111111111111111111111111"
    address: "127.0.0.1:7001"
    role: primary
    health: online
    slots: "0-16382 16383"
    slotCount: 16384
    configEpoch: 1
    keys: 12
    usedMemoryBytes: 1572864
    version: "7.0.15"
    maxMemoryBytes: 1073741824
    maxMemoryPolicy: allkeys-lru
    evictedKeys: 7
  - id: "2222222222222222222222222222222222222222"
    address: "127.0.0.1:7004"
    role: replica
    health: unreachable
    slots: ""
    slotCount: 0
    configEpoch: 1
    primary: "1111111111111111111111111111111111111111"
  findings:
  - id: NODE_UNREACHABLE
    severity: warn
    object: node 127.0.0.1:7004
    evidence: Connection refused
    remedy: clusterctl up
    remedyArguments: []
    note: ""
  running:
  - apiVersion: clusterctl.dunlin.dev/v1
    kind: Workflow
    metadata:
      id: wf-000003
    spec:
      kind: REBALANCE_SLOTS
      planId: plan-abc
      planHash: abc
      reason: ""
      caller: ""
      slotsPerSecondMax: 0
    status:
      state: RUNNING
      createdMs: 1763822000000
      endedMs: 0
      progress:
        stepsDone: 1
        stepsTotal: 4
        currentStep: move 100 slots from a:1 to b:2
        slotsDone: 41
        slotsTotal: 100
        keysDone: 400
        keysTotal: 1000
        keysPerSecond: 2000.0
        slotsPerSecond: 205.0
        stallReason: ""
      eta:
        seconds: 18.0
        lowSeconds: 14.0
        highSeconds: 65.0
