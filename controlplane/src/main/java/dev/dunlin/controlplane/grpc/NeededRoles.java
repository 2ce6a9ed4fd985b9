// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import dev.dunlin.controlplane.access.Role;
import dev.dunlin.controlplane.workflow.plan.Plan;

/// The least role for each call, and for each kind of change.
final class NeededRoles {
    private static final String V1 = "dunlin.controlplane.v1.";

    private NeededRoles() {}

    /// Throws `IllegalStateException` for a method that has no role, so that a control plane with
    /// such a method does not start.
    static Role toCall(String fullMethodName) {
        return switch (fullMethodName) {
            case "grpc.health.v1.Health/Check", "grpc.health.v1.Health/Watch" -> Role.NONE;
            case V1 + "AccessService/ProveToken", V1 + "ConsoleService/GetSession" -> Role.NONE;
            case V1 + "ConsoleService/GetRecentLoad",
                    V1 + "ConsoleService/ListClients",
                    V1 + "ConsoleService/ListSlowCommands",
                    V1 + "ConsoleService/Watch" ->
                    Role.VIEWER;
            case "grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
                    V1 + "CheckService/GetChecklist",
                    V1 + "CheckService/GetSupportBundle",
                    V1 + "CheckService/Run",
                    V1 + "ClusterService/GetStatus",
                    V1 + "ClusterService/WatchStatus",
                    V1 + "ConfigurationService/Get",
                    V1 + "ConfigurationService/List",
                    V1 + "EventService/List",
                    V1 + "EventService/Watch",
                    V1 + "LoadService/Get",
                    V1 + "MaintenanceService/GetNodesNeeded",
                    V1 + "NodeService/GetKeyLocation",
                    V1 + "NodeService/List",
                    V1 + "PlanService/Get",
                    V1 + "WorkflowService/Get",
                    V1 + "WorkflowService/List",
                    V1 + "WorkflowService/Watch" ->
                    Role.VIEWER;
            case V1 + "FailoverService/Execute",
                    V1 + "LoadService/FindBigKeys",
                    V1 + "MaintenanceService/Drain",
                    V1 + "MaintenanceService/Restart",
                    V1 + "MaintenanceService/Uncordon",
                    V1 + "PlanService/Propose",
                    V1 + "WorkflowService/Start",
                    V1 + "WorkflowService/Cancel",
                    V1 + "WorkflowService/Limit",
                    V1 + "WorkflowService/Pause",
                    V1 + "WorkflowService/Resume",
                    V1 + "WorkflowService/Retry" ->
                    Role.OPERATOR;
            // Even a dry run sends the nodes' password to an address that the caller has chosen.
            case V1 + "ClusterService/Create",
                    V1 + "MaintenanceService/Replace",
                    V1 + "MaintenanceService/Scale",
                    V1 + "NodeService/Add",
                    V1 + "NodeService/Remove" ->
                    Role.ADMIN;
            case V1 + "NodeService/Call",
                    V1 + "ClusterService/SetName",
                    V1 + "ConfigurationService/Change",
                    V1 + "ConfigurationService/ReadLibrary",
                    V1 + "DurabilityService/Set",
                    V1 + "DurabilityService/Recover",
                    V1 + "DurabilityService/AcceptLoss" ->
                    Role.ADMIN;
            default -> throw new IllegalStateException(fullMethodName + " has no role");
        };
    }

    /// {@return who may start, cancel, limit, pause, resume and retry a workflow with this `kind`}
    static Role toSteer(Plan.Kind kind) {
        return switch (kind) {
            case REBALANCE_SLOTS,
                    MIGRATE_SLOTS,
                    FAILOVER,
                    RESTART,
                    DRAIN,
                    UNCORDON,
                    SPREAD_REPLICAS ->
                    Role.OPERATOR;
            case CREATE_CLUSTER,
                    ADD_NODE,
                    REMOVE_NODE,
                    SET_DURABILITY,
                    ACCEPT_LOSS,
                    RECOVER,
                    CHANGE_CONFIGURATION,
                    REPLACE_NODE,
                    SCALE ->
                    Role.ADMIN;
        };
    }
}
