// SPDX-License-Identifier: Apache-2.0
/// The gRPC services, one class for each; they translate and decide nothing.
///
/// Read [ClusterService] first, as an example; then [ChangeCalls], how every change is planned and
/// started; then [Replies], how calls are answered and refused. [AccessInterceptor] checks the
/// caller's role first.
@NullMarked
package dev.dunlin.controlplane.grpc;

import org.jspecify.annotations.NullMarked;
