// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.production.Checklist;
import dev.dunlin.controlplane.v1.ChecklistItem;
import dev.dunlin.controlplane.v1.GetChecklistResponse;
import java.util.List;

/// Translates the result of the production checklist.
final class ChecklistMapper {
    private static final int SEEDS_MAX = 3;

    private ChecklistMapper() {}

    static GetChecklistResponse of(ClusterSnapshot snapshot, List<Checklist.Item> items) {
        var response = GetChecklistResponse.newBuilder();
        for (Checklist.Item item : items) {
            response.addItems(
                    ChecklistItem.newBuilder()
                            .setName(item.name())
                            .setResult(item.result())
                            .setRequirement(item.requirement())
                            .addAllFindings(
                                    item.remarks().stream().map(ProtoMapper::finding).toList()));
        }
        snapshot.answering(_ -> true).stream()
                .limit(SEEDS_MAX)
                .forEach(seed -> response.addSeeds(seed.toString()));
        return response.build();
    }
}
