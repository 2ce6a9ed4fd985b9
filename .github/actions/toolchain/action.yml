# SPDX-License-Identifier: Apache-2.0
name: Toolchain
description: Installs JDK 25, Maven, Go, Node.js and Python, and lets commands under sudo find them.
runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: "25"
    - uses: actions/setup-go@v6
      with:
        go-version: "1.27"
        cache: false
    - uses: actions/setup-node@v6
      with:
        node-version: "26"
    - uses: actions/setup-python@v6
      with:
        python-version-file: .python-version
    # sudo replaces the PATH and drops JAVA_HOME. The launchers look in /usr/lib/jvm.
    - shell: bash
      run: |
        sudo ln -sfn "$JAVA_HOME" /usr/lib/jvm/dunlin-25
        sudo ln -sf "$(go env GOROOT)"/bin/{go,gofmt} /usr/local/bin/
        sudo ln -sf "$(command -v node)" "$(command -v npm)" "$(command -v npx)" "$(command -v python3)" /usr/local/bin/
        bin/dev tools
        [ ! -d ~/.cache/dunlin/tools/maven ] || sudo ln -sf ~/.cache/dunlin/tools/maven/bin/mvn /usr/local/bin/
        sudo git config --system --add safe.directory "$GITHUB_WORKSPACE"
        sudo ln -sf "$CONDA/bin/conda" /usr/local/bin/conda
