# SPDX-License-Identifier: Apache-2.0
# Publishes a tag vVERSION. docs/develop/releasing.md lists the repository's settings that it reads.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  # An image holds the Java, the C library and the class cache of the machine that builds it.
  package:
    strategy:
      matrix:
        include:
          - { architecture: amd64, runner: ubuntu-24.04 }
          - { architecture: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
      - uses: actions/setup-node@v6
        with:
          node-version: "26"
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      - name: Check that the tag is the version
        run: test "$GITHUB_REF_NAME" = "v$(bin/dev version)"
      - run: bin/dev package --this-arch
      - if: matrix.architecture != 'amd64'
        run: rm -r target/packages/{maven,SHA256SUMS,dunlin-ioredis-*,dunlin_redis-*,dunlin-go-redis*}
      - uses: actions/upload-artifact@v7
        with:
          name: packages-${{ matrix.architecture }}
          path: target/packages

  publish:
    needs: package
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    environment: release
    permissions:
      contents: write
      packages: write
    env:
      RELEASE_REGISTRY: ${{ vars.RELEASE_REGISTRY }}
      RELEASE_MAVEN_URL: ${{ vars.RELEASE_MAVEN_URL }}
      RELEASE_URL: ${{ github.server_url }}/${{ github.repository }}
      RELEASE_OWNER: ${{ github.repository_owner }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - uses: actions/download-artifact@v8
        with:
          pattern: packages-*
          merge-multiple: true
          path: target/packages
      - name: Install crane and Helm from conda-forge
        run: |
          "$CONDA/bin/conda" create -y -q -p "$RUNNER_TEMP/tools" --override-channels -c conda-forge crane=0.21.6 kubernetes-helm=4.2.0
          echo "$RUNNER_TEMP/tools/bin" >>"$GITHUB_PATH"
      - run: deploy/packages/publish-check target/packages
      - name: Log in
        env:
          SIGNING_KEY: ${{ secrets.RELEASE_SIGNING_KEY }}
          NETRC: ${{ secrets.RELEASE_NETRC }}
          USER_NAME: ${{ vars.RELEASE_REGISTRY_USER || github.actor }}
          PASSWORD: ${{ secrets.RELEASE_REGISTRY_PASSWORD || github.token }}
        run: |
          gpg --batch --import <<<"$SIGNING_KEY"
          (umask 077 && echo "$NETRC" >~/.netrc)
          crane auth login "${RELEASE_REGISTRY%%/*}" --username "$USER_NAME" --password-stdin <<<"$PASSWORD"
          helm registry login "${RELEASE_REGISTRY%%/*}" --username "$USER_NAME" --password-stdin <<<"$PASSWORD"
      - run: bin/dev publish target/packages target/release
      - run: gh release create "$GITHUB_REF_NAME" target/release/* --draft --verify-tag --notes-file target/release/DIGESTS
        env:
          GH_TOKEN: ${{ github.token }}
