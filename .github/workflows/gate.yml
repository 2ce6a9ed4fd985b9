# SPDX-License-Identifier: Apache-2.0
name: Gate

on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

concurrency:
  group: gate-${{ github.ref }}
  cancel-in-progress: true

jobs:
  gate:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      # Network namespaces, firewall rules and mounts need root.
      - run: sudo .ci/run
        timeout-minutes: 110
      - if: failure()
        uses: ./.github/actions/upload-reports
        with:
          name: reports

  kubernetes:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - run: sudo KUBE="$PWD/.github/kind" .ci/run kubernetes
        timeout-minutes: 35
      - if: failure()
        uses: ./.github/actions/upload-reports
        with:
          name: kubernetes
