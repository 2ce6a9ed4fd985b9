// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua;

/// A value that scripts can only pass on and compare. There is one: the null of JSON.
public enum Userdata {
    NULL
}
