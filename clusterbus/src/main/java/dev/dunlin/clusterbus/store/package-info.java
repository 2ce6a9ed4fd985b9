// SPDX-License-Identifier: Apache-2.0
/// nodes.conf: its text as a pure function of [dev.dunlin.clusterbus.model.PersistedState], and the
/// file on disk.
///
/// Read [NodesConf] first, which describes and writes the format; then [NodesConfReader]; then
/// [NodesConfFile], which locks and replaces the file.
@NullMarked
package dev.dunlin.clusterbus.store;

import org.jspecify.annotations.NullMarked;
