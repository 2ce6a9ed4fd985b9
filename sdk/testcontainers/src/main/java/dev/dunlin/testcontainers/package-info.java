// SPDX-License-Identifier: Apache-2.0
/// A Dunlin cluster in containers, for the tests of an application. Only this package of the artifact is public API.
@NullMarked
package dev.dunlin.testcontainers;

import org.jspecify.annotations.NullMarked;
