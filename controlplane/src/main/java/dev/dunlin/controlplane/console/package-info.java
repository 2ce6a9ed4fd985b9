// SPDX-License-Identifier: Apache-2.0
/// Serves the web console: its files, and the gRPC API as JSON.
///
/// Read [ConsoleConnection] first, which routes a request; then [RequestRules]; then [GatewayCall].
@NullMarked
package dev.dunlin.controlplane.console;

import org.jspecify.annotations.NullMarked;
