// SPDX-License-Identifier: Apache-2.0
/// Certificates, keys and passwords in files.
///
/// Read [TlsFiles] first, which names the files; then [TlsMaterial], their content; then [Renewal], which detects changed files.
/// [SecretLines] decides which lines of a file are passwords or tokens.
@NullMarked
package dev.dunlin.base.secrets;

import org.jspecify.annotations.NullMarked;
