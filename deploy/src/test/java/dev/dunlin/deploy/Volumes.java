// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Volume;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;

/// The files that Kubernetes gives a pod from ConfigMaps and Secrets.
///
/// @param secrets what the user has created before the installation, by `NAME/KEY`
record Volumes(Chart chart, Map<String, String> secrets) {
    /// {@return the content of each file, by its path in the pod's container}
    Map<String, String> files(PodSpec pod) {
        Map<String, String> files = new HashMap<>();
        for (var mount : pod.getContainers().getFirst().getVolumeMounts()) {
            for (Volume volume : pod.getVolumes()) {
                if (volume.getName().equals(mount.getName())) {
                    content(volume)
                            .forEach((name, text) ->
                                    files.put(mount.getMountPath() + "/" + name, text));
                }
            }
        }
        return files;
    }

    private Map<String, String> content(Volume volume) {
        if (volume.getConfigMap() != null) {
            return chart.named(ConfigMap.class, volume.getConfigMap().getName()).getData();
        }
        Map<String, String> files = new HashMap<>();
        if (volume.getProjected() != null) {
            for (var source : volume.getProjected().getSources()) {
                for (var item : source.getSecret().getItems()) {
                    files.put(item.getPath(), secret(source.getSecret().getName(), item.getKey()));
                }
            }
        }
        return files;
    }

    private String secret(String name, String key) {
        String given = secrets.get(name + "/" + key);
        if (given != null) {
            return given;
        }
        String encoded = requireNonNull(chart.named(Secret.class, name).getData().get(key), key);
        return new String(Base64.getDecoder().decode(encoded), UTF_8);
    }
}
