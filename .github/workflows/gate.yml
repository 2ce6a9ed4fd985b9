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
  stages:
    strategy:
      fail-fast: false
      matrix:
        stages: [lint, test, system, terraform console containers chaos examples sdk]
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      # Network namespaces, firewall rules and mounts need root.
      - run: sudo .ci/run ${{ matrix.stages }}
        timeout-minutes: 110
      - if: failure()
        uses: ./.github/actions/upload-reports
        with:
          name: reports-${{ strategy.job-index }}
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: test-times-${{ strategy.job-index }}
          path: target/*-tests.tsv
          if-no-files-found: ignore

  # One check that a branch rule can require. GitHub would count a skipped job as passed.
  gate:
    if: always()
    needs: stages
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - run: test "$RESULT" = success
        env:
          RESULT: ${{ needs.stages.result }}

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
