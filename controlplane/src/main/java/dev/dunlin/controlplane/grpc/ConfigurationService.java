// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import static dev.dunlin.base.advice.Advice.clusterctl;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.controlplane.configuration.ClusterConfiguration;
import dev.dunlin.controlplane.configuration.Drift;
import dev.dunlin.controlplane.configuration.ItemText;
import dev.dunlin.controlplane.health.ConfigurationChecks;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.v1.ChangeConfigurationRequest;
import dev.dunlin.controlplane.v1.ChangeResponse;
import dev.dunlin.controlplane.v1.Configuration;
import dev.dunlin.controlplane.v1.ConfigurationItem;
import dev.dunlin.controlplane.v1.ConfigurationServiceGrpc;
import dev.dunlin.controlplane.v1.ConfigurationVersion;
import dev.dunlin.controlplane.v1.GetConfigurationRequest;
import dev.dunlin.controlplane.v1.ItemKind;
import dev.dunlin.controlplane.v1.ItemVariant;
import dev.dunlin.controlplane.v1.Library;
import dev.dunlin.controlplane.v1.ListConfigurationVersionsRequest;
import dev.dunlin.controlplane.v1.ListConfigurationVersionsResponse;
import dev.dunlin.controlplane.v1.ReadLibraryRequest;
import dev.dunlin.controlplane.workflow.Changes;
import dev.dunlin.controlplane.workflow.ConfigurationChanges;
import dev.dunlin.controlplane.workflow.HeldSetting;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Refused;
import io.grpc.stub.StreamObserver;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// `ConfigurationService` of the API.
public final class ConfigurationService
        extends ConfigurationServiceGrpc.ConfigurationServiceImplBase {
    private final Changes changes;
    private final ConfigurationChanges configuration;

    public ConfigurationService(Changes changes) {
        this.changes = changes;
        this.configuration = new ConfigurationChanges(changes);
    }

    @Override
    public void get(GetConfigurationRequest request, StreamObserver<Configuration> observer) {
        Replies.unary(
                observer,
                () -> {
                    ClusterSnapshot snapshot = changes.snapshot();
                    ClusterConfiguration now = configuration.read(snapshot);
                    var response = Configuration.newBuilder().setVersion(now.stored().version());
                    Set<ConfigItem> drifting = configuration.drifting(snapshot, now);
                    String holder = configuration.held().map(HeldSetting::workflowId).orElse("");
                    now.items(kinds(request.getKind()), bytes(request.getPatternsList()))
                            .forEach(item ->
                                    response.addItems(
                                            item(now, item, drifting.contains(item))
                                                    .setHeldBy(
                                                            item.equals(HeldSetting.ITEM)
                                                                    ? holder
                                                                    : "")));
                    snapshot.topology().nodes().stream()
                            .filter(node ->
                                    node.address() == null
                                            || !now.nodes().containsKey(node.address()))
                            .map(ClusterNode::name)
                            .sorted()
                            .forEach(response::addUnanswered);
                    return response.build();
                });
    }

    private static ConfigurationItem.Builder item(
            ClusterConfiguration now, ConfigItem item, boolean drifts) {
        var message =
                ConfigurationItem.newBuilder()
                        .setName(ItemText.text(item.name()))
                        .setDrifts(drifts)
                        .setKind(
                                switch (item.kind()) {
                                    case SETTING -> ItemKind.ITEM_KIND_SETTING;
                                    case USER -> ItemKind.ITEM_KIND_USER;
                                    case LIBRARY -> ItemKind.ITEM_KIND_LIBRARY;
                                });
        if (drifts) {
            message.setRemedy(ConfigurationChecks.remedy(now, item).line());
        }
        now.stored()
                .value(item)
                .ifPresent(value -> message.setStored(ItemText.shown(item.kind(), value)));
        for (Drift.Variant variant : now.variants(item)) {
            var shown =
                    ItemVariant.newBuilder()
                            .addAllAddresses(
                                    variant.nodes().stream().map(HostPort::toString).toList());
            Optional.ofNullable(variant.value())
                    .ifPresent(value -> shown.setValue(ItemText.shown(item.kind(), value)));
            message.addVariants(shown);
        }
        return message;
    }

    @Override
    public void readLibrary(ReadLibraryRequest request, StreamObserver<Library> observer) {
        Replies.unary(
                observer,
                () ->
                        Library.newBuilder()
                                .setCode(
                                        ByteString.copyFrom(
                                                configuration.library(
                                                        ItemText.bytes(request.getName())),
                                                ISO_8859_1))
                                .build());
    }

    @Override
    public void change(
            ChangeConfigurationRequest request, StreamObserver<ChangeResponse> observer) {
        Replies.unary(
                observer,
                () -> ChangeCalls.run(changes, request.getOptions(), () -> plan(request)));
    }

    /// {@return the plan that stores the file `configuration` of a backup} It fails as a call does.
    ///
    /// Only a caller in this process can ask for it: `clusterctl restore` needs no running control plane.
    public dev.dunlin.controlplane.v1.Plan planRestore(byte[] content, List<String> except) {
        try {
            return ProtoMapper.plan(
                    configuration.restore(new String(content, ISO_8859_1), bytes(except)));
        } catch (Refused e) {
            throw Replies.refusal(e);
        }
    }

    private Plan plan(ChangeConfigurationRequest request) throws Refused {
        return switch (request.getChangeCase()) {
            case SET_SETTINGS ->
                    configuration.setSettings(
                            request.getSetSettings().getValuesMap().entrySet().stream()
                                    .collect(
                                            Collectors.toMap(
                                                    setting -> ItemText.bytes(setting.getKey()),
                                                    setting ->
                                                            ItemText.bytes(setting.getValue()))));
            case SET_USER ->
                    configuration.setUser(
                            ItemText.bytes(request.getSetUser().getName()),
                            bytes(request.getSetUser().getRulesList()));
            case SET_LIBRARY ->
                    request.getSetLibrary().getName().isEmpty()
                            ? configuration.setLibrary(
                                    request.getSetLibrary().getCode().toString(ISO_8859_1))
                            : configuration.adoptLibrary(
                                    ItemText.bytes(request.getSetLibrary().getName()));
            case REMOVE ->
                    configuration.remove(
                            kind(request.getRemove().getKind()),
                            bytes(request.getRemove().getNamesList()));
            case ROLL_BACK ->
                    configuration.rollBack(
                            kinds(request.getRollBack().getKind()),
                            request.getRollBack().hasVersion()
                                    ? request.getRollBack().getVersion()
                                    : null);
            case SYNC -> configuration.sync();
            case CHANGE_NOT_SET ->
                    throw new Refused(
                            Refused.Code.INVALID,
                            "the request needs a change",
                            clusterctl("config --help"));
        };
    }

    @Override
    public void list(
            ListConfigurationVersionsRequest request,
            StreamObserver<ListConfigurationVersionsResponse> observer) {
        Replies.unary(
                observer,
                () ->
                        ListConfigurationVersionsResponse.newBuilder()
                                .addAllVersions(
                                        configuration.history(kinds(request.getKind())).stream()
                                                .map(version ->
                                                        ConfigurationVersion.newBuilder()
                                                                .setVersion(
                                                                        version.step().version())
                                                                .setChanges(
                                                                        version.step().changes())
                                                                .setWorkflow(
                                                                        ProtoMapper.workflow(
                                                                                version.workflow()))
                                                                .build())
                                                .toList())
                                .build());
    }

    private static List<String> bytes(List<String> texts) {
        return texts.stream().map(ItemText::bytes).toList();
    }

    private static Set<ConfigItem.Kind> kinds(ItemKind kind) throws Refused {
        return kind == ItemKind.ITEM_KIND_UNSPECIFIED
                ? EnumSet.allOf(ConfigItem.Kind.class)
                : Set.of(kind(kind));
    }

    private static ConfigItem.Kind kind(ItemKind kind) throws Refused {
        return switch (kind) {
            case ITEM_KIND_SETTING -> ConfigItem.Kind.SETTING;
            case ITEM_KIND_USER -> ConfigItem.Kind.USER;
            case ITEM_KIND_LIBRARY -> ConfigItem.Kind.LIBRARY;
            case ITEM_KIND_UNSPECIFIED, UNRECOGNIZED ->
                    throw new Refused(
                            Refused.Code.INVALID,
                            "the kind must be a setting, a user or a library",
                            clusterctl("config --help"));
        };
    }
}
