// SPDX-License-Identifier: Apache-2.0
/// Generated commands on real nodes: no command may damage a node, or leave its copies different (ADR 90).
///
/// `SeriesGenerator` turns a seed into a `Series` of `Step`s, without a node. `SeriesRun` runs them on a `Deployment`
/// and checks the result. `Shrinker` shortens a series that has failed. Read `GeneratedCommandsTest` first.
///
/// Thread: the test's, unless a class says otherwise.
package dev.dunlin.node.generated;
